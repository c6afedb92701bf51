from .runs import (
    AHEAD as AHEAD,
    PROGRAM_REPLAYS as PROGRAM_REPLAYS,
    PROGRESS_REPLAYS as PROGRESS_REPLAYS,
    TASK as TASK,
    Finding as Finding,
    FuzzReport as FuzzReport,
    Plan as Plan,
    RunResult as RunResult,
    counterexample as counterexample,
    fuzz as fuzz,
    play as play,
    server_code as server_code,
)
