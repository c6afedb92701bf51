"""The stories of the stack, which the tour shares with lessons 06 and 07. `view/stack/` records and draws them.

`keys.py` has those of etcd, and `leases.py` those of Kubernetes. `own_night.py` makes a story of a student's own run.
`own_elector.py` runs a student's elector, and `elector_chart.py` draws that run.
"""
