"""Simulated pods that elect a leader, in the cluster's simulated time.

`electors` is the front door. `lifecycle` runs the processes of each `pod`, and `network` carries their requests.
`observer` and `timeline` record what happens, and `history` goes back in time. Leaders write to a `guarded` key.
"""
