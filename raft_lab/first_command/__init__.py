"""`python3 raft_lab lessons` and `python3 raft_lab test`: install a checkout into `.venv`, and run a command there.

    start.py             the entrance. If this Python is too old, it hands over to a newer one
    pythons.py           which Python the user has started, and where a newer one is
    commands.py          which packages a command needs, and what then runs
    environment.py       the folder `.venv`: when it is created, updated or left alone
    installers.py        uv and pip, and the order in which they are tried
    pip_settings.py      which of pip's settings apply, and how uv and pip get them
    missing_packages.py  a script that checks whether `.venv` has what an installer was asked for
    steps.py             running a program quietly, behind one line of progress
    failures.py          why an installation has failed

Nothing is installed yet when this code runs. So it uses only the standard library, and its imports are relative.
"""
