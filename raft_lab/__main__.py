"""Run the command `raft-lab`: `python -m raft_lab lessons`.

In a checkout, `python3 raft_lab lessons` installs it first; see the folder `first_command`.
This file also works with Python 3.6, so that a Python that is too old can look for a newer one.
"""

import sys
from typing import TYPE_CHECKING

if TYPE_CHECKING or __package__:
    from raft_lab.first_command import pythons, start
else:  # `raft_lab` cannot be imported before its installation, but Python has put this folder on its path
    from first_command import pythons, start

if __package__:
    pythons.check_python()
    from raft_lab.cli.dispatch import main

if __name__ == "__main__":
    sys.exit(main() if __package__ else start.main())
