"""Run an instructor's code as a module that is not imported from a file."""

import sys
from types import ModuleType


def run_as_module(name: str, code: str, file: str = "") -> ModuleType:
    """Run code, and return its module. Afterwards, nothing can import it. `file` is its name in tracebacks."""
    module = ModuleType(name)
    if file:
        module.__file__ = file
    earlier = sys.modules.get(name)
    sys.modules[name] = module  # dataclasses look for their module while they are defined
    try:
        exec(compile(code, file or f"<{name}>", "exec", dont_inherit=True), vars(module))  # noqa: S102
    finally:
        del sys.modules[name]
        if earlier is not None:
            sys.modules[name] = earlier
    return module
