"""The exercises, puzzles and experiments of the lessons: one module for each lesson.

An exercise is declared once, by `LESSON.exercise(...)` in the module of its lesson. The grader's register and the
copies for nbgrader follow from these declarations. Notebooks import it by the name in `course/__init__.pyi`.
"""

import lazy_loader

__getattr__, __dir__, __all__ = lazy_loader.attach_stub(__name__, __file__)
