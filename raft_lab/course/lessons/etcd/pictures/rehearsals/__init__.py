"""Pictures of a shop that uses etcd. Python prepares all their frames, so they also work without a kernel.

`box_office.py` lets the reader choose the order in which two workers run. `storyboards.py` follows one put, lets the
reader search a log, and shows a watch after a restore.
"""
