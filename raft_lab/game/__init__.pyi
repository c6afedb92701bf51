from .board import Board as Board
from .level import Level as Level, Words as Words
from .levels import LEVELS as LEVELS
from .moves import MoveRefused as MoveRefused
from .play import Play as Play
from .rematch import Rematch as Rematch
from .search import solve as solve
