from .plan import Plan as Plan, server_code as server_code
from .playing import RunResult as RunResult, counterexample as counterexample, play as play
from .report import (
    PROGRAM_REPLAYS as PROGRAM_REPLAYS,
    PROGRESS_REPLAYS as PROGRESS_REPLAYS,
    Finding as Finding,
    FuzzReport as FuzzReport,
)
from .runs import AHEAD as AHEAD, TASK as TASK, fuzz as fuzz
