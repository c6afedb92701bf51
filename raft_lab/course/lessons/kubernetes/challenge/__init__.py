"""Lesson 07's challenge: an elector with a fencing token and a clean shutdown.

own_elector.py and elector_chart.py run an elector on a real cluster, for the scenes.

pod.py      what the student's elector can use
faults.py   the faults of each run
run.py      plays pods, etcd and the printer, and says what is harm
"""
