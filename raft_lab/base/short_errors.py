"""Let a notebook show our own errors as the reader's lines and the message, without our source code.

`%tb` still shows the whole traceback. An error that we did not raise on purpose keeps it, too, since it may be our bug.
"""

import dis
import functools
import sys
import sysconfig
import traceback
from collections.abc import Iterator
from pathlib import Path
from types import TracebackType
from typing import Any

from raft_lab.base.errors import RaftLabError
from raft_lab.base.guesses import advice_on_a_failed_import, advice_on_a_plain_value

_PACKAGE = __name__.partition(".")[0]
_MAX_LINES = 3
_UNION_AS_BASE = ("cannot create 'types.UnionType'", "Cannot subclass raft_lab.")  # the words vary with the Python
_LIBRARIES = ("site-packages", "dist-packages")


def shorten_errors_in_notebooks() -> None:
    """Make the running IPython show our errors briefly. Without one, do nothing."""
    shell = sys.modules["IPython"].get_ipython() if "IPython" in sys.modules else None
    show_traceback = getattr(shell, "showtraceback", None)
    if shell is None or show_traceback is None:
        return

    # IPython's own hook, `set_custom_exc`, has room for only one library, and `interact` does not use it.
    @functools.wraps(show_traceback)
    def show_briefly(*arguments: Any, **options: Any) -> Any:
        error = sys.exception()  # None for `%tb`
        try:
            lines = _brief_lines(error) if error is not None and _is_shortened(error, shell) else []
        except Exception:  # whatever has changed in IPython, the reader must still see the error
            lines = []
        if not lines:
            return show_traceback(*arguments, **options)
        vars(error)["_render_traceback_"] = lambda: lines
        try:
            return show_traceback(*arguments, **options)
        finally:
            del vars(error)["_render_traceback_"]

    shell.showtraceback = show_briefly


def _is_shortened(error: BaseException, shell: Any) -> bool:
    """Return whether to show an error briefly. After `%xmode Verbose`, the reader wants to see everything."""
    wants_all = getattr(getattr(shell, "InteractiveTB", None), "mode", "") == "Verbose"
    if wants_all or hasattr(error, "_render_traceback_"):
        return False
    return _is_a_refusal(error) or bool(_advice_for_the_reader(error))


def _advice_for_the_reader(error: BaseException) -> list[str]:
    """Return our advice on an error that Python has raised in the reader's own line, if we have any."""
    places = [place for place in _places_of(error) if place.tb_frame.f_code.co_name != "__getattr__"]
    advice = next(filter(None, (advisor(error) for advisor in ADVISORS)), "")
    return [advice] if advice and places and _is_the_readers(places[-1]) else []


def _advice_on_a_base_class(error: BaseException) -> str:
    """Return advice for `class Priority(Message)`, or ''. `Message` is a union, which cannot explain itself."""
    is_about_a_union = isinstance(error, TypeError) and str(error).startswith(_UNION_AS_BASE)
    if is_about_a_union and any("Message" in place.tb_frame.f_code.co_names for place in _places_of(error)):
        return "To declare a message of your own, import Envelope from raft_lab, and subclass it in place of Message."
    return ""


ADVISORS = [advice_on_a_plain_value, advice_on_a_failed_import, _advice_on_a_base_class]
"""Each returns advice on an error, or ''. The course adds one that knows its lessons."""


def _is_a_refusal(error: BaseException) -> bool:
    """Return whether the error is of our own kind, or a `raise` statement of ours has created it."""
    places = list(_places_of(error))
    if isinstance(error, RaftLabError) or not places:
        return isinstance(error, RaftLabError)
    last = places[-1]
    is_raised = last.tb_frame.f_code.co_code[last.tb_lasti] == dis.opmap["RAISE_VARARGS"]
    return is_raised and _module_at(last).partition(".")[0] == _PACKAGE and not isinstance(error, AssertionError)


def _brief_lines(error: BaseException) -> list[str]:
    """Return the reader's last lines that led to an error, and its message.

    If a handler has failed, its line is in the traceback of the error's cause.
    """
    places = [*_places_of(error), *_places_of(error.__cause__)]
    own_places = [place for place in places if _is_the_readers(place)][-_MAX_LINES:]
    return [
        *filter(None, map(_line_at, own_places)),
        f"{type(error).__name__}: {error}",
        *getattr(error, "__notes__", ()),
        *_advice_for_the_reader(error),
        "For the whole traceback, run %tb.",
    ]


def _is_the_readers(place: TracebackType) -> bool:
    """Return whether a place is in a cell, or in a file of the reader's own."""
    if _module_at(place) == "__main__":
        return True
    file = Path(place.tb_frame.f_code.co_filename)
    is_installed = file.is_relative_to(sysconfig.get_path("stdlib")) or any(part in _LIBRARIES for part in file.parts)
    return file.suffix == ".py" and not is_installed and _module_at(place).partition(".")[0] != _PACKAGE


def _line_at(place: TracebackType) -> str:
    """Return a line with its number, or '' if Python does not have its text, as under `%%time`."""
    [frame] = traceback.extract_tb(place, limit=1)
    if not frame.line:
        return ""
    file = "" if _module_at(place) == "__main__" else f" of {Path(frame.filename).name}"
    function = f", in {frame.name}" if frame.name.isidentifier() else ""  # and not "<module>" or "<lambda>"
    return f"Line {frame.lineno}{file}{function}: {frame.line}"


def _places_of(error: BaseException | None) -> Iterator[TracebackType]:
    """Yield the entries of an error's traceback, from the outermost call to the place where it was raised."""
    place = error.__traceback__ if error is not None else None
    while place is not None:
        yield place
        place = place.tb_next


def _module_at(place: TracebackType) -> str:
    return str(place.tb_frame.f_globals.get("__name__"))
