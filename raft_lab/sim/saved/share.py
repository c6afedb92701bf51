"""Share lines: a run as one line of text that people can paste.

    raft-lab:4;5;seed=7;step:23;crash:S1;step:40;propose:S3:set+x+1;deliver:S3>S2;end=5f1c9a

`;` separates the parts: the version, the cluster's settings (share_settings.py), the actions (action_text.py), and the
end. `step:23` stands for 23 steps that the clock chooses. `end` is a hash of the final state, which shows if the
handlers have changed. In lines with clients, a hash of the line follows it.

A line of version 2 must end with `end`, so it is refused if it was cut short. In version 1, `end` is optional: use that
version to write a line by hand. Versions 3 and 4 have the same form as version 2. They say which rules etcd's store
follows (sim/earlier_rules.py).

A "way" is a line without the settings. Students hand in ways as answers to puzzles.
"""

import contextlib
from collections.abc import Iterator
from dataclasses import replace
from typing import Any, NamedTuple
from urllib.parse import unquote_plus

from raft_lab.base.errors import RaftLabError, TraceError, with_python
from raft_lab.base.files import Unreadable
from raft_lab.raft import Server
from raft_lab.sim.actions import Instruct
from raft_lab.sim.behaviour import behaviour_name
from raft_lab.sim.earlier_rules import Edition, edition_in, edition_of
from raft_lab.sim.saved.action_text import FindAction, action_text, read_action
from raft_lab.sim.saved.final_state import hashed_forms, to_hash
from raft_lab.sim.saved.limits import OF_LINES, Limits
from raft_lab.sim.saved.own_values import Encoder, run_fingerprint
from raft_lab.sim.saved.pasted import line_in
from raft_lab.sim.saved.prepared_start import PreparedStart
from raft_lab.sim.saved.server_classes import ServerClasses, server_classes_in
from raft_lab.sim.saved.share_settings import escape, is_new_cluster, read_start, write_start
from raft_lab.sim.saved.values import Unsavable
from raft_lab.sim.tape import Step
from raft_lab.sim.traits import ServerTraits

BY_HAND = 1  # the versions
WAY_VERSION = 2
LATEST_VERSION = 4
VERSIONS = {Edition.V1_0: 2, Edition.V1_6: 3, Edition.V1_8: LATEST_VERSION}
OF_WAYS = replace(OF_LINES, max_steps=100_000)  # fewer, because the grader repeats every way that students hand in

_RUN = "raft-lab"  # how the line of a whole run begins
_WAY = "raft-lab-way"
_UNSAVABLE = "cannot-be-shared:"  # in the lab's line, this replaces an action whose command cannot be saved
_HASH_LENGTH = 6
_SIGNS_OF_DAMAGE = (
    Unreadable,
    RaftLabError,
    LookupError,
    TypeError,
    ValueError,
    AttributeError,
    RecursionError,
    ArithmeticError,
)


class Part(NamedTuple):
    """A part of a line that makes the run go on.

    Attributes:
        text: the part as it is written.
        move: a number of timed steps, or a function that finds the action, given the step before it.
    """

    text: str
    move: int | FindAction


# Writing


def write(now: Step, with_clients: bool = False) -> str:
    """Return the line for the steps up to `now`. See `Step.moves` about `with_clients`.

    Raises:
        TraceError: the run was read from logs, does not begin with a new cluster, or is too long.
    """
    if now.action is not None and now.action.verb == "record":
        raise TraceError("this run was read from logs; share those logs instead")
    start = now.path()[0]
    if not start.deleted_before and not is_new_cluster(start):
        raise TraceError(
            with_python(
                "this run does not begin with a new cluster, and its first state is too much for a short string: "
                "save it as a file instead",
                ", cluster.save('run.json'), or make a link with cluster.share(site='https://…')",
            )
        )
    parts = [beginning(start), *write_moves(now, with_clients)]
    if not with_clients:
        return _join([*parts, f"end={_hash(to_hash(now.world))}"])
    line = _join([*parts, ending(now)])
    return line + _hash(line)  # the quick hash in `ending` would not notice a changed value in a client's request


def write_way(now: Step) -> str:
    """Return the line for the steps up to `now`, without the settings. If it is too long, raise a `TraceError`."""
    return _join([f"{_WAY}:{WAY_VERSION}", *write_moves(now), f"end={_hash(to_hash(now.world))}"])


def part(step: Step) -> str | None:
    """Return what one step adds to a line. The lab puts lines together from these.

    Returns:
        For the first step, the version and the settings, or '' if the run cannot be shared. For a later step, its
        action, '' if the clock chose it, or None if it is an instruction to a client, which such a line leaves out.
    """
    if step.is_by_servers:
        return ""
    if isinstance(step.action, Instruct):
        return None
    if step.parent is not None:
        try:
            return action_text(step)
        except Unsavable as error:  # the lab must still show the step
            return _UNSAVABLE + escape(error.what)
    try:
        return "" if ServerTraits(step.world.behaviour).is_read_from_logs else beginning(step)
    except TraceError:
        return ""


def beginning(start: Step) -> str:
    """Return the version and the settings of a line that begins at this step, or raise a `TraceError`."""
    if start.deleted_before:
        raise TraceError("the beginning of this run was deleted, and a line would hide that: save it as a file")
    version = VERSIONS[edition_of(start.world.behaviour)]
    return ";".join([f"{_RUN}:{version}", *write_start(start)])


def ending(step: Step) -> str:
    """Return the last part of a line that ends at this step. The lab appends it to what `part` returned."""
    return f"end={_quick_hash(step)}"


def write_moves(now: Step, with_clients: bool = False) -> list[str]:
    """Return the parts for all steps after the first one, up to `now`."""
    own = Encoder()
    parts = [f"step:{move}" if isinstance(move, int) else action_text(move, own) for move in now.moves(with_clients)]
    own.check_names(server_classes_in(now.path()))
    return parts


def _join(parts: list[str]) -> str:
    """Join parts to a line, unless it would be too long to be read again."""
    line = ";".join(parts)
    if len(line) > OF_LINES.max_chars or sum(map(timed_steps, parts)) > OF_LINES.max_steps:
        raise TraceError(
            with_python(
                "this run is too long for a share string: save it as a file instead", ", cluster.save('run.json')"
            )
        )
    return line


def timed_steps(text: str) -> int:
    """Return 23 for the part `step:23`, and 0 for any other kind of part."""
    verb, _, count = text.partition(":")
    return int(count) if verb == "step" and count.isdecimal() else 0


# Reading


def read(text: str, known: ServerClasses, limits: Limits) -> tuple[dict[str, Any] | PreparedStart, list[Part], str]:
    """Read a line of `write`.

    Args:
        text: the line, perhaps with quotation marks or other text around it.
        known: the classes that the line may need, besides ours.
        limits: how large the run may be.

    Returns:
        The arguments of `Cluster` or a prepared state, the moves, and the hash of the final state ('' if none).

    Raises:
        Unreadable: the line is damaged, is too large, has a newer version, or needs another class. Damage can also
            raise other errors, so call this within `explained`.
    """
    version, parts, end = _split(text, _RUN, LATEST_VERSION)
    if not parts:
        raise Unreadable("it does not say how many servers there are; was it cut short?")
    servers_part, *rest = parts
    settings = dict(setting.split("=", 1) for setting in rest if "=" in setting)
    moves = [move for move in rest if "=" not in move]
    start = read_start(servers_part, settings, known, limits, edition_in(version, VERSIONS))
    return start, _read_moves(moves, known, limits), end


def read_way(text: str) -> tuple[list[Part], str]:
    """Return the moves and the hash of the final state from a line of `write_way`, or raise a `TraceError`."""
    with explained(text):
        _, parts, end = _split(text, _WAY, WAY_VERSION)
        return _read_moves(parts, {"Server": Server}, OF_WAYS), end


def _split(text: str, kind: str, latest: int) -> tuple[int, list[str], str]:
    """Check a line's version and its end. Return the version, the parts between them, and the final state's hash."""
    if len(text) > OF_LINES.max_chars:  # links.py has checked the lower limit of a link, which it spells differently
        raise Unreadable(f"it is longer than {OF_LINES.max_chars} characters")
    parts = [part for part in line_in(text, f"{kind}:").split(";") if part]
    first_part = parts[0] if parts else ""
    name, _, version = first_part.partition(":")
    if name != kind or not version.isdecimal():
        raise Unreadable(_why_not_a_line(text, kind))
    if int(version) > latest:
        raise Unreadable(f"it has version {version}, and this raft_lab reads up to {latest}: upgrade raft_lab")
    end = parts.pop().removeprefix("end=") if parts[-1].startswith("end=") else ""
    _check_end(parts, end, int(version))
    return int(version), parts[1:], end[:_HASH_LENGTH]


def _check_end(parts: list[str], end: str, version: int) -> None:
    """Check that a line is complete. `end` is the hash of the state, and perhaps that of the line after it."""
    if version <= BY_HAND and not end:
        return  # a line of version 1 needs no end
    if len(end) < _HASH_LENGTH:
        raise Unreadable("it was cut short. Copy the whole line again, up to end= and the characters after that")
    state_hash, line_hash = end[:_HASH_LENGTH], end[_HASH_LENGTH:]
    if version <= BY_HAND:
        return  # version 1 has no hash of the line
    if not line_hash:
        return  # only lines with clients have one
    if line_hash != _hash(";".join([*parts, f"end={state_hash}"])):
        raise Unreadable("a part of it was lost or changed; copy the whole line again")


def _why_not_a_line(text: str, kind: str) -> str:
    """Refuse a text, with advice if it is something that users mistake for a line of this kind."""
    refusal = f"it does not begin with {kind}: and a version"
    if kind == _RUN and f"{_WAY}:" in text:
        return f"{refusal}. It is the answer to a puzzle: paste it into the puzzle's answer cell"
    if kind == _WAY and f"{_RUN}:" in text:
        advice = "It is a whole run from the Share drawer: paste the line that appears when the puzzle is solved"
        return f"{refusal}. {advice}"
    if text.strip().endswith(".json"):
        return f"{refusal}. To open a file, use Cluster.load(path)"
    return refusal


def _read_moves(texts: list[str], known: ServerClasses, limits: Limits) -> list[Part]:
    if sum(map(timed_steps, texts)) > limits.max_steps:
        raise Unreadable(f"it takes more than {limits.max_steps} steps")
    return [_read_move(text, known, limits) for text in texts]


def _read_move(text: str, known: ServerClasses, limits: Limits) -> Part:
    if len(text) > limits.max_action_chars:
        raise Unreadable(f"one of its actions is longer than {limits.max_action_chars} characters")
    if text.startswith(_UNSAVABLE):
        raise Unreadable(f"its run has {unquote_plus(text.removeprefix(_UNSAVABLE))}, which cannot be shared")
    if count := timed_steps(text):
        return Part(text, count)
    return Part(text, read_action(text, known, limits))


class BadLink(TraceError):
    """A link cannot be opened. The site's `run_place.js` knows this class by its name.

    Attributes:
        why: the reason alone, as the end of a sentence.
    """

    def __init__(self, why: str) -> None:
        super().__init__(why)
        self.why = why

    def __str__(self) -> str:
        return f"this link cannot be opened: {self.why}"


@contextlib.contextmanager
def explained(text: str, is_link: bool = False) -> Iterator[None]:
    """Turn every error about a share line or a link into a `TraceError` that explains it in one sentence."""
    if not isinstance(text, str):
        raise TraceError(f"a share string is text such as 'raft-lab:1;5;seed=7;step:23', not {text!r}"[:200])
    shown = text if len(text) <= 60 else f"{text[:40]}…{text[-15:]}"
    try:
        yield
    except _SIGNS_OF_DAMAGE as error:
        why = str(error.args[0] if isinstance(error, KeyError) else error)
        if is_link:
            raise BadLink(why[:400]) from None
        raise TraceError(f"the share string {shown!r} cannot be read: {why[:400]}") from None


# The final state


def difference(now: Step, end: str) -> str:
    """Say that a run leads to another state than when it was shared with the hash `end`. Return '' if not."""
    # The line can have no hash, the quick one (from the lab, or with clients), or that of the whole world.
    if end in ("", _quick_hash(now)) or end in map(_hash, hashed_forms(now.world)):
        return ""
    why = f"a character was lost, or the handlers of {behaviour_name(now.world.behaviour)} have changed since"
    return f"This run no longer ends as it did when it was shared: {why}."


def _quick_hash(now: Step) -> str:
    """Return a hash of only the clock, the terms and the logs' ends. Hashing a large world can take seconds."""
    summaries = [
        (state.current_term, state.log.last_term, state.log.last_index, state.commit_index)
        for state in now.world.servers.values()
    ]
    return _hash((now.schedule.now_us, *summaries))


def _hash(value: object) -> str:
    return run_fingerprint(value)[:_HASH_LENGTH]
