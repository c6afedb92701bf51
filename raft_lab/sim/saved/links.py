"""Links: a share line behind the address of a site's playground.

    https://ada.github.io/course/play.html#raft-lab:4;3;seed=4;timeout:S2;deliver:S2/S1;step:12;end=5f1c9a-07d2

Browsers, chat programs and e-mail change or stop at some characters of a line, so a link spells those differently. It
has no percent sign, so any that arrives was added on the way. The four characters at its end are a checksum.

Besides the line's settings, a link can say how to show the run: `puzzle=NAME`, `claim=NAME` or `printer=yes`. A link is
only data. It can name our own classes of servers, but never a user's. `static/lab/link.js` writes links, too.
"""

import re
from collections.abc import Iterable
from enum import Enum
from typing import NamedTuple
from urllib.parse import unquote, unquote_plus, urlsplit

from raft_lab.base.errors import TraceError
from raft_lab.base.files import Unreadable
from raft_lab.raft import Server, base
from raft_lab.raft.derived_classes import without_quorums
from raft_lab.sim.actions import Propose, Swap
from raft_lab.sim.behaviour import Behaviour, behaviour_name
from raft_lab.sim.saved import prepared_start, share
from raft_lab.sim.saved.class_table import SERVERS, load_class
from raft_lab.sim.saved.limits import OF_LINKS, Limits
from raft_lab.sim.saved.pasted import line_in
from raft_lab.sim.saved.server_classes import name_without_quorums, saved_name
from raft_lab.sim.saved.share_settings import escape
from raft_lab.sim.saved.values import Unsavable
from raft_lab.sim.tape import Step
from raft_lab.sim.traits import ServerTraits

PLAYGROUND = "play.html"

_VIEW_SETTINGS = ("puzzle", "claim", "printer")
_SPELLING = {"|": "//", ">": "/", "#": "@", "{": "?", "%": "!"}  # lines escape all characters on the right
_SPELLED = re.compile(r"//?|@|\?|!(?=[0-9A-F]{2})")
_IN_AN_ADDRESS = re.compile(r"(?:#|%23)raft-lab(?::|%3A|%253A)", re.IGNORECASE)
_END = re.compile(r";end=[0-9a-f]{6,}(?:-(?P<checksum>[0-9a-f]{4}))?")
_CHECKED_END = re.compile(r"end(?:=|%3D|%253D)[0-9a-f]{6}-[0-9a-f]{4}", re.IGNORECASE)
_MAX_ESCAPE_CHARS = len("%253B")  # of one character that was percent-encoded twice

# An instruction to pods has its arguments as JSON. If they are only names and numbers, a link lists them instead.
_BEFORE_ARGUMENTS, _AFTER_ARGUMENTS = escape('{"is":"Arguments","by_place":{"tuple":['), escape("]}}")
_INSTRUCTION = re.compile(r"(?P<call>instruct:[^:]*:[^:]*:)(?P<arguments>.+)")
_NAME, _NUMBER = re.compile(r"[a-z][a-z0-9-]*"), re.compile(r"[0-9]+(?:\.[0-9]+)?")


class Link(NamedTuple):
    """What a link says.

    Attributes:
        line: the run as a share line.
        view: how to show it, by the names "puzzle", "claim" and "printer".
    """

    line: str
    view: dict[str, str]


# Writing


def address(site: str, text: str) -> str:
    """Return the whole link for a text of `write`. `site` is the address of a site, or of one of its pages.

    Raises:
        ValueError: `site` is not such an address.
    """
    parts = urlsplit(site.strip()) if isinstance(site, str) else None
    if parts is None or parts.scheme not in ("http", "https") or not parts.netloc:
        raise ValueError(f"site is an address such as 'https://ada.github.io/course/', not {site!r:.100}")
    folder = parts.path.rpartition("/")[0] if parts.path.endswith(".html") else parts.path.rstrip("/")
    return f"{parts.scheme}://{parts.netloc}{folder}/{PLAYGROUND}#{text}"


def write(now: Step, with_clients: bool = False, view: Iterable[str] = ()) -> str:
    """Return what follows the `#` in the link to the steps up to `now`. `view` has settings such as "printer=yes".

    Raises:
        TraceError: the run needs a user's code, was read from logs, or exceeds `OF_LINKS`.
    """
    path = now.path()
    if why := next(filter(None, map(why_no_link, path)), ""):
        raise TraceError(why)
    try:
        moves = share.write_moves(now, with_clients)
    except Unsavable as error:
        raise TraceError(f"This run needs {error.what}, and a link never contains code.") from None
    parts = [share.beginning(path[0]), *view, *map(_with_listed_arguments, moves), share.ending(now)]
    text = "".join(_SPELLING.get(character, character) for character in ";".join(parts))
    text = f"{text}-{_checksum(text)}"
    is_too_long = len(text) > OF_LINKS.max_chars or any(len(move) > OF_LINKS.max_action_chars for move in moves)
    if is_too_long or sum(map(share.timed_steps, moves)) > OF_LINKS.max_steps:
        raise TraceError("This run is too long for a link.")
    return text


def why_no_link(step: Step) -> str:
    """Say why no link can lead through this step, or return ''. It does not look at the length of the link."""
    has_new_class = step.parent is None or isinstance(step.action, Swap)
    if has_new_class and (why := _why_not_named(step.world.behaviour)):
        return why
    if isinstance(step.action, Propose) and isinstance(step.action.op, Enum):  # our servers take a `StrEnum` as text
        return f"This run needs the class {type(step.action.op).__name__}, and a link never contains code."
    try:
        _check_size(step)
    except (Unreadable, TraceError) as error:
        return f"This run does not fit into a link: {error}."
    return ""


def _check_size(step: Step) -> None:
    if excess := OF_LINKS.excess(step):
        raise Unreadable(excess)
    if step.parent is None:
        if step.deleted_before:
            raise Unreadable("its beginning was deleted")
        OF_LINKS.check_timing(step.schedule.timing)
        prepared_start.check_size(step.world, step.schedule, OF_LINKS)


def _why_not_named(behaviour: Behaviour) -> str:
    """Say why a link cannot name this class of servers, or return ''."""
    if ServerTraits(behaviour).is_read_from_logs:
        return "This run was read from logs, so it has no link. Share those logs instead."
    server, name = without_quorums(base(behaviour)), name_without_quorums(saved_name(behaviour))
    if server is Server or (name in SERVERS and server is load_class(name)):
        return ""
    return f"This run needs the class {behaviour_name(behaviour)}, and a link never contains code."


def _with_listed_arguments(part: str) -> str:
    """Shorten an instruction such as `pause("pod-a", 20)` to `instruct:electors:pause:pod-a,20`, if possible."""
    found = _INSTRUCTION.fullmatch(part)
    if not found:
        return part
    arguments = found["arguments"].removeprefix(_BEFORE_ARGUMENTS).removesuffix(_AFTER_ARGUMENTS)
    listed = found["call"] + unquote_plus(arguments).replace('"', "")
    return listed if _with_arguments_as_json(listed) == part else part


def _checksum(text: str) -> str:
    """Return four hexadecimal digits that almost any damage changes. They are the remainder of a long division."""
    remainder = 0
    for byte in text.encode(errors="replace"):
        remainder = (remainder * 256 + byte) % 65521  # the largest prime with four such digits
    return f"{remainder:04x}"


# Reading


def is_link(text: object) -> bool:
    """Return whether a text is a link, or what follows its `#`, rather than a share line."""
    return isinstance(text, str) and bool(_IN_AN_ADDRESS.search(text) or _CHECKED_END.search(text))


def read(text: str, limits: Limits) -> Link:
    """Return what a link says. It may lack its address, have other text around it, or be a plain share line.

    Raises:
        Unreadable: the link is too long, was cut short, or was changed.
    """
    too_long = Unreadable(f"it is longer than {limits.max_chars} characters")
    if len(text) > _MAX_ESCAPE_CHARS * limits.max_chars:
        raise too_long
    spelled = line_in(_without_added_escapes(text), "raft-lab:")
    if end := _END.search(spelled):
        spelled = spelled[: end.end()]  # anything after it belongs to the sentence around the link
    elif spelled.startswith(tuple(f"raft-lab:{version}" for version in share.VERSIONS.values())):
        raise Unreadable("it was cut short. Copy the whole link again")
    if len(spelled) > limits.max_chars:
        raise too_long
    if end and end["checksum"]:
        spelled = spelled.rpartition("-")[0]
        if _checksum(spelled) != end["checksum"]:
            raise Unreadable("a part of it was lost or changed. Copy the whole link again")

    originals = {letters: character for character, letters in _SPELLING.items()}
    view, parts = {}, []
    for part in _SPELLED.sub(lambda letters: originals[letters[0]], spelled).split(";"):
        name, _, value = part.partition("=")
        if name in _VIEW_SETTINGS:
            view[name] = value
        else:
            parts.append(_with_arguments_as_json(part))
    return Link(";".join(parts), view)


def _without_added_escapes(text: str) -> str:
    """Undo the percent-encoding of browsers and e-mail programs."""
    is_plain_line = re.search(r"raft-lab:\d+;", text) and not _CHECKED_END.search("".join(text.split()))
    if is_plain_line:  # it has escapes of its own, so undo only those of a browser's address bar
        return text.replace("%3E", ">").replace("%20", "")
    return unquote(unquote(text))


def _with_arguments_as_json(part: str) -> str:
    """Undo `_with_listed_arguments`."""
    found = _INSTRUCTION.fullmatch(part)
    arguments = found["arguments"].split(",") if found else []
    if not found or not all(_NAME.fullmatch(argument) or _NUMBER.fullmatch(argument) for argument in arguments):
        return part
    values = ",".join(argument if _NUMBER.fullmatch(argument) else f'"{argument}"' for argument in arguments)
    return f"{found['call']}{_BEFORE_ARGUMENTS}{escape(values)}{_AFTER_ARGUMENTS}"
