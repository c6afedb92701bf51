from .plan import Plan as Plan, server_code as server_code
from .playing import counterexample as counterexample, play as play
from .report import Finding as Finding, FuzzReport as FuzzReport
from .runs import TASK as TASK, fuzz as fuzz
