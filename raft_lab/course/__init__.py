"""Exercises, puzzles and questions of the lessons, and how answers are checked.

lessons/             each lesson's tasks and points, and their solutions
scenes/              what each lesson's cells show
predictions/, runs/  each lesson's questions, and the runs that answer them
exercises/           the kinds of tasks and their checks; feedback/ draws a verdict
capstone/            the check of lesson 14
progress/            ticks, the map of the course, and the folder `my_raft`
problems/, shifts/   practice: questions about logs, and the decisions of one server. practising.py opens both
safety/              the practice "Safe or not?"
challenges/          the extra tasks that are judged by runs under faults
copies/              readers' copies of the notebooks
examining/           `examine`
card/, proof/        the rule card, and the proofs of lessons 02 and 13
rules.py             a rule whose clauses the reader can strike out, and their runs
records/, proxies/   how an answer gets to the grader, and runs there in another process
quiz/, homework.py   a quiz in a student's notebook, and an instructor's own tasks
"""

import lazy_loader

from raft_lab.base import short_errors as _short_errors
from raft_lab.course import missing_cells as _missing_cells

__getattr__, __dir__, __all__ = lazy_loader.attach_stub(__name__, __file__)

_short_errors.ADVISORS.append(_missing_cells.advice_on_a_missing_name)
