"""`raft-lab grade SUBMISSIONS --out …`, in which options take the place of an assignment's folder.

command.py         checks the options, and prints the result
summary.py         the last lines that it prints
without_folder.py  grades, and writes the outputs
last_run.py        what the next command must not drop
origins.py         which run each output shows
"""
