"""Tell a run in a few key steps.

`episodes.py` groups the steps that belong together, such as those of one election. `causes.py` finds the steps on which
the outcome depends, and `choice.py` keeps the episodes that matter most. The other modules put an episode into words.
Each caption is true of the last step of its episode, because the picture stops there.
"""
