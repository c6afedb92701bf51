from .problems import Problem as Problem
from .replaying import replay as replay
from .result import Replay as Replay
from .seen import ReplayError as ReplayError
