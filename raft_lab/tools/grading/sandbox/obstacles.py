"""Tell an answer's own errors from those that a damaged notebook or the sandbox may have caused."""

import builtins
import traceback
from collections.abc import Mapping, Sequence

from raft_lab.course.proxies.encoding import CannotBeSent
from raft_lab.raft import Server
from raft_lab.tools.grading.sandbox.slicing import Statement

OUT_OF_WORK = "It reached the grader's limit on loop iterations and calls."
UNDEFINED = "It uses {}, which is not defined. Perhaps a cell was deleted or is not valid Python."
NO_ATTRIBUTE = "It uses {}, which its class does not have."
NOT_PYTHON = "It is not valid Python."
HIDDEN = "It uses Python's {}, but the notebook gives that name another value."
NEEDS_MORE = "It needs a module, a right or more memory than the grader gives it."
UNSENDABLE = "It returns a value that cannot be sent to the grader."
_WAITS = "It waits outside a function, which works only in a notebook."
_BUILTINS = {name: value for name, value in vars(builtins).items() if not name.startswith("_")}


def obstacle_behind(error: BaseException) -> str:
    """Return a sentence that says why a right answer could have raised this error, or ''."""
    chain = [error]  # our own errors wrap that of the answer
    while (cause := chain[-1].__context__) is not None and cause not in chain:
        chain.append(cause)
    return next(filter(None, map(_obstacle, chain)), "")


def obstacle_in_loading(error: BaseException) -> str:
    """Return a sentence about an answer that cannot be defined, or ''. `return` outside a function fails only now."""
    if not isinstance(error, SyntaxError):
        return obstacle_behind(error)
    return _WAITS if "await" in str(error) or "async" in str(error) else NOT_PYTHON


def silent_obstacle(statements: Sequence[Statement], namespace: Mapping[str, object]) -> str:
    """Return a sentence about a built-in that these statements use, but that `import *` has replaced, or ''.

    This can change a result without raising an error. For example, numpy's `all` is true for every generator.
    """
    used = {name for statement in statements for name in statement.needs}
    defined = {name for statement in statements for name in statement.binds}
    hidden = _replaced_builtins(used - defined, namespace)
    return HIDDEN.format(min(hidden)) if hidden else ""


def _obstacle(error: BaseException) -> str:
    match error:
        case NameError(name=str(name)) if not isinstance(error, UnboundLocalError):
            return UNDEFINED.format(name)
        case AttributeError(name=str(name), obj=owner) if _is_a_server(owner):
            return NO_ATTRIBUTE.format(name)
        case ImportError() | PermissionError() | MemoryError() | EOFError():  # `input` finds no keyboard
            return NEEDS_MORE
        case CannotBeSent():
            return UNSENDABLE
    if hidden := _hidden_builtins(error):
        return HIDDEN.format(min(hidden))
    return ""


def _is_a_server(owner: object) -> bool:
    return issubclass(owner if isinstance(owner, type) else type(owner), Server)


def _hidden_builtins(error: BaseException) -> set[str]:
    """Return the built-in names that the notebook has redefined, and that the failing functions use."""
    hidden = set()
    for frame, _ in traceback.walk_tb(error.__traceback__):
        namespace = frame.f_globals
        if namespace.get("__name__") == "__main__":
            hidden |= _replaced_builtins(set(frame.f_code.co_names), namespace)
    return hidden


def _replaced_builtins(names: set[str], namespace: Mapping[str, object]) -> set[str]:
    """Return those of the names that are built in, but have another value in this namespace."""
    return {name for name in names & _BUILTINS.keys() & namespace.keys() if namespace[name] is not _BUILTINS[name]}
