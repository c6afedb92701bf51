"""The command `raft-lab`. Each subcommand has a file, and the other folders do the work."""

import lazy_loader

__getattr__, __dir__, __all__ = lazy_loader.attach_stub(__name__, __file__)
