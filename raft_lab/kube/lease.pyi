# A stub for editors; see `_moved.py`. The code is in `tools/lease/`.
from raft_lab.tools.lease import lease_report as lease_report
