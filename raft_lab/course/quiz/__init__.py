"""The student's side of a quiz: a puzzle's code, typed moves, and the cell that plays them.

The instructor's side is in `tools/grading/quiz/`.
"""
