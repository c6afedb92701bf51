from .judging import Problem as Problem
from .replaying import Replay as Replay, replay as replay
from .seen import ReplayError as ReplayError
