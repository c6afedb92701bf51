from .account.coverage import Coverage as Coverage
from .account.verdict import Verdict as Verdict
from .observation import ReplayError as ReplayError
from .replaying import replay as replay
from .result import Replay as Replay
from .rules.problems import Problem as Problem
