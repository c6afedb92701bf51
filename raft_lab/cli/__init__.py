"""The command `raft-lab`. The other folders do the work.

Each subcommand has a file with two functions: `add_command` declares its arguments and their help, and `run` carries it
out and returns the exit code. `dispatch.py` lists these files. They import heavy folders only inside of their
functions, so that `raft-lab --help` is quick and needs no optional package.
"""

import lazy_loader

__getattr__, __dir__, __all__ = lazy_loader.attach_stub(__name__, __file__)
