"""Decide which rules of Raft a recorded run breaks and in which lines, and which may only look broken."""

import re
from collections import deque
from collections.abc import Sequence
from itertools import takewhile

from raft_lab.base.values import Value
from raft_lab.base.words import names
from raft_lab.raft import Candidate
from raft_lab.recordings.seen import Seen
from raft_lab.recordings.states import next_state
from raft_lab.sim import Cluster, Step, Violation, World
from raft_lab.sim.recording import COMMIT_RULE, MAJORITY, Arrive, Record, Recorded, recorded
from raft_lab.sim.violations import broken_by

_MOMENT_US = 10_000  # lines of different servers that are this close may be in the wrong order
_SECOND_US = 1_000_000


def behaviour_of(seen: Sequence[Seen], servers: Sequence[str], members: frozenset[str], size: int) -> type[Recorded]:
    """Return the behaviour of `size` recorded servers (0 if unknown), with the rules that the lines can check."""

    def who_says(field: str) -> set[str]:
        return {one.server for one in seen if field in one.says}

    have_committed = {one.server for one in seen if one.says.get("commit")}
    if not who_says("log") or not have_committed <= who_says("log"):
        return recorded(knows_logs=False)
    have_lines = {one.server for one in seen if not one.is_hearsay}
    missing = ""
    others = sorted(members) or _between(servers)
    if silent := sorted({*servers, *others} - have_lines, key=lambda name: (len(name), name)):
        missing = f"These logs have no lines from {names(silent)}."
    elif size > len(servers) or (not size and (len(servers) == 1 or len(servers) % 2 == 0)):
        missing = f"These logs name only {names(servers)}."
    elif not _knows_order(seen):
        missing = "The times of these logs do not show the order of lines in different files."
    if missing:
        note = f"{missing} Majorities were not checked: they need the logs of all servers, in order."
        return recorded(True, note=note)
    fields = {MAJORITY: "vote", COMMIT_RULE: "log"}
    return recorded(True, tuple(rule for rule, field in fields.items() if who_says(field) == {*servers}))


def _knows_order(seen: Sequence[Seen]) -> bool:
    """Return whether the times show the order of lines in different files. Whole seconds, or no times, do not."""
    return len({one.clock for one in seen}) < 2 or any((one.time_us or 0) % _SECOND_US for one in seen)


def _between(servers: Sequence[str]) -> list[str]:
    """Return the names that are missing between these: if there are S0, S3 and S4, then S1 and S2 probably exist."""
    numbers = {int(name[1:]) for name in servers if re.fullmatch(r"S\d{1,9}", name)}
    if len(numbers) < len(servers) or max(numbers) - min(numbers) >= 2 * len(numbers):
        return []
    return [f"S{number}" for number in range(min(numbers), max(numbers)) if number not in numbers]


class Judge:
    """Knows what the lines prove so far. Ask about each step, and then let it `hear` the line."""

    def __init__(self, seen: Sequence[Seen], servers: Sequence[str], knows_size: bool) -> None:
        self._knows_size = knows_size
        self._knows_order = _knows_order(seen)
        self.known: set[Violation] = set()
        self._first_terms: dict[str, int] = {}  # the terms in which the servers' lines begin
        self._votes: dict[str, str | None] = {}  # the votes that the lines mentioned last
        self._kept_votes: dict[tuple[str, int], str | None] = {}  # those in later terms whose lines mention no vote
        self._unsaved: set[tuple[str, int]] = set()  # servers and the terms that they had only logged
        self._to_come = {name: deque(one for one in seen if one.server == name) for name in servers}
        own = {one.server for one in seen if "is_alive" in one.says}  # members of etcd never run twice
        self._unsure = own - {one.server for one in seen if one.says.get("is_alive")}
        self.restarted: set[str] = set()  # whose lines may be from a killed instance
        self._is_mixed = False  # whether they seem to be
        self.doubts: dict[str, str] = {}  # questions, and the first line that raises each

    def hear(self, one: Seen, before: World) -> None:
        """Note a line, after the step that it belongs to. The world was like this before."""
        self._to_come[one.server].remove(one)
        old = before.servers[one.server]
        term = one.says.get("term", old.current_term)
        self._first_terms.setdefault(one.server, term)
        if "vote" in one.says:
            self._votes[one.server] = one.says["vote"]
        elif term > old.current_term:
            self._kept_votes[one.server, term] = self._votes.get(one.server)

    def verdict(self, one: Seen, step: Step) -> tuple[Violation, ...]:
        """Return the rules that a step breaks. What looks like a broken rule but may have another cause is a doubt."""
        broken: list[Violation] = []
        for violation in () if self._is_mixed else self.newly_broken(step):
            self.known.add(violation)
            if doubt := self._doubt(one, step, violation):
                self.doubts.setdefault(doubt, one.source)
            else:
                broken.append(violation)
        assert isinstance(step.action, Record)
        if step.action.restarts and one.server in self._first_terms and one.server in self._unsure:
            self.restarted.add(one.server)
        return tuple(broken)

    def _doubt(self, one: Seen, step: Step, violation: Violation) -> str:
        """Return what else may explain a violation, as a question that settles it; or '' if the rule is broken."""
        counts_servers = violation.invariant in (MAJORITY, COMMIT_RULE)
        if counts_servers and (late := self._line_that_helps(one, step, violation)):
            return _LATE_LINE.format(violation, late.source)
        if one.server in self.restarted or (counts_servers and self.restarted):
            self._is_mixed = True
            return _TWO_INSTANCES.format(violation, one.server if one.server in self.restarted else "a server")
        return _MORE_SERVERS.format(violation, len(self._to_come)) if counts_servers and not self._knows_size else ""

    def newly_broken(self, step: Step) -> tuple[Violation, ...]:
        """Return the broken rules that were not broken before.

        A candidate may stop before its disk has its term and its own vote, but after it has logged them. In that case,
        it has not sent anything.
        """
        assert step.parent
        assert isinstance(step.action, Record)
        name = step.action.actor
        old, new = step.parent.world.servers[name], step.world.servers[name]
        term = new.current_term
        if step.action.restarts and isinstance(old.role, Candidate) and term == old.current_term - 1:
            self._unsaved.add((name, old.current_term))
        allowed = {"Terms Only Grow"} if (name, term + 1) in self._unsaved else set()
        if (name, term) in self._unsaved:
            allowed.add("One Vote")
        if not term:  # nobody leads in term 0, so the lines leave out the term
            allowed.add("Election Safety")
        if not self._knows_order:
            allowed.add("Leader Completeness")
        if new.voted_for != name or any(self._may_have_voted(other, term, name) for other in step.world.servers):
            allowed.add(MAJORITY)
        if not self._first_terms.keys() >= step.world.servers.keys():  # an earlier line may be missing
            allowed.add(COMMIT_RULE)
        return tuple(v for v in step.violations if v not in self.known and v.invariant not in allowed)

    def _may_have_voted(self, server: str, term: int, candidate: str) -> bool:
        """Return whether a server may have voted for a candidate although no line says so."""
        begins_later = self._first_terms.get(server, term + 1) > term
        return server != candidate and (begins_later or self._kept_votes.get((server, term)) == candidate)

    def _line_that_helps(self, one: Seen, step: Step, violation: Violation) -> Seen | None:
        """Return a line that another server wrote a moment later, if there was a majority when it came first."""
        assert step.parent
        assert step.action
        world = step.parent.world
        end_us = (one.time_us or 0) + _MOMENT_US
        others = (lines for name, lines in self._to_come.items() if name != one.server)
        soon = (line for lines in others for line in takewhile(lambda line: (line.time_us or 0) <= end_us, lines))
        for line in sorted(soon, key=lambda line: line.time_us or 0):
            world = world.with_state(next_state(world.servers[line.server], line, world)[0])
            broken = broken_by(world, step.action, step.action.perform(world))
            if violation.invariant not in {other.invariant for other in broken}:
                return line
        return None


_TWO_INSTANCES = (
    "Do two instances of {1} run at once? If not, {0.invariant} is broken: {0.reason} Threads of a killed server can "
    'go on for a moment, and write its old state. Add "killed" to each line to tell them apart. Later lines were not '
    "checked."
)
_MORE_SERVERS = (
    "Does the cluster have only {1} servers? If so, {0.invariant} is broken: {0.reason} If not, logs are missing. Add "
    '"servers" to the lines to say how many there are.'
)
_LATE_LINE = (
    "{0.invariant} may be broken: {0.reason} But {1}, which was written at almost the same time, would make it right. "
    "Does your program send its messages before it writes its lines? If not, the rule is broken. If so, write first."
)


class Problem(Value):
    """A broken rule of Raft."""

    what: str  # the invariant and the reason
    sources: tuple[str, ...]  # the lines that show it; the last one is where it broke
    step: int  # the number of the step in the lab
    invariant: str = ""  # its name

    def __str__(self) -> str:
        return f"{self.what} ({'; '.join(self.sources)})"


_SHOWN_BY = {"Election Safety": "role", "Terms Only Grow": "term", "Committed Stays": "commit"}
_SHOWN_BY |= {"One Vote": "vote", "Votes Stay": "vote"}
"""Which part of a server's state shows that an invariant is broken. For all others, it is the log."""


def problems_in(cluster: Cluster) -> list[Problem]:
    """Return each broken rule once, with the lines that show it."""
    found: dict[str, Problem] = {}
    changed: dict[tuple[str, str], str] = {}  # the line that last changed this part of a server's state
    for step in cluster.tape.steps[1:]:
        action = step.action
        assert step.parent
        assert isinstance(action, Record | Arrive)
        name = action.actor
        old, new = step.parent.world.servers[name], step.world.servers[name]
        for violation in step.violations:
            part = "applied" if "lastApplied went" in violation.reason else _SHOWN_BY.get(violation.invariant, "log")
            said = [word.rstrip(":") for word in re.findall(r"[\w.:\[\]-]+", violation.reason)]
            others = (server for server in step.world.servers if server in said and server != name)
            other = name if part not in ("role", "log") else next(others, name)
            sources = dict.fromkeys((changed.get((other, part), action.source), action.source))
            problem = Problem(str(violation), tuple(sources), step.id, violation.invariant)
            found.setdefault(problem.what, problem)
        parts = {
            "role": (old.role, old.current_term) != (new.role, new.current_term),
            "vote": new.voted_for and (old.current_term, old.voted_for) != (new.current_term, new.voted_for),
            "term": old.current_term != new.current_term,
            "commit": old.commit_index != new.commit_index,
            "applied": old.last_applied != new.last_applied,
            "log": old.log != new.log,
        }
        changed |= {(name, part): action.source for part, is_new in parts.items() if is_new}
    return list(found.values())
