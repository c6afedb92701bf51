"""Tell an answer's own errors from those that a damaged notebook or the sandbox may have caused."""

import builtins
import traceback

from raft_lab.grading.sandbox.encoding import CannotBeSent

OUT_OF_WORK = "It reached the grader's limit on loop iterations and calls."
_BUILTINS = {name: value for name, value in vars(builtins).items() if not name.startswith("_")}


def obstacle_behind(error: BaseException) -> str:
    """Return a sentence that says why a right answer could have raised this error, or ''."""
    chain = [error]  # our own errors wrap that of the answer
    while (cause := chain[-1].__context__) is not None and cause not in chain:
        chain.append(cause)
    return next(filter(None, map(_obstacle, chain)), "")


def _obstacle(error: BaseException) -> str:
    match error:
        case NameError(name=str(name)) if not isinstance(error, UnboundLocalError):
            return f"It uses {name}, which is not defined. Perhaps a cell was deleted or is not valid Python."
        case ImportError() | PermissionError() | MemoryError():
            return "It needs a module, a right or more memory than the grader gives it."
        case CannotBeSent():
            return "It returns a value that cannot be sent to the grader."
    if hidden := _hidden_builtins(error):
        return f"It uses Python's {min(hidden)}, but the notebook gives that name another value."
    return ""


def _hidden_builtins(error: BaseException) -> set[str]:
    """Return the built-in names that the notebook has redefined, and that the failing functions use."""
    hidden = set()
    for frame, _ in traceback.walk_tb(error.__traceback__):
        namespace = frame.f_globals
        if namespace.get("__name__") == "__main__":
            used = _BUILTINS.keys() & namespace.keys() & set(frame.f_code.co_names)
            hidden |= {name for name in used if namespace[name] is not _BUILTINS[name]}
    return hidden
