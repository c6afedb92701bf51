"""Collect the settings from everything that a user passes, and note where each one came from."""

import re
from collections.abc import Iterable, Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from enum import StrEnum
from typing import Any

from raft_lab.base.errors import RaftLabError
from raft_lab.base.words import names, printable
from raft_lab.kube.election.elector import BadConfig
from raft_lab.kube.election.settings import Settings
from raft_lab.kube.pasted.documents import Pasted
from raft_lab.kube.pasted.objects import HOW_TO_PRINT, MAX_TEXT_CHARS, PastedLock, locks_among, locks_in
from raft_lab.kube.pasted.texts import is_text
from raft_lab.kube.records import BadRecord
from raft_lab.tools.lease.configuration import configuration_in, logged_in, names_config_file, sets_recovery
from raft_lab.tools.lease.durations import NAMES, listed_in, seconds_of, written
from raft_lab.tools.lease.guesses import completed
from raft_lab.tools.lease.pod_logs import ElectorLog, Numbered, about_throttling, split_by_pod
from raft_lab.tools.lease.texts import PASTED, beginning_of, parts_without_secrets, texts_in
from raft_lab.tools.replay.files.logs import Log
from raft_lab.tools.replay.observation import ReplayError
from raft_lab.tools.replay.readers.lease_lines import LeaseLineKind, lease_line, writer_of

CALLED = NAMES | {
    "release_on_cancel": "ReleaseOnCancel",
    "request_timeout": "the request timeout",
    "time_to_stop": "the time to stop",
}
"""The six settings that matter, as fields of `Settings` and in words."""
_COORDINATED = "The API server coordinates this election, so its figures may differ from this report's"
_OF_COORDINATION = (LeaseLineKind.SAW_SUCCESSOR, LeaseLineKind.SAW_EXPIRY, LeaseLineKind.IS_CANDIDATE)
_MAX_NAMES = 8  # of Leases in a message
_URL_OF_A_LOCK = re.compile(
    r"https?://\S{1,700}?/(?:leases|endpoints|configmaps)/[a-z0-9.-]+(\?[\w=&.]*)?"
    r'(?:["`>)\]]|: )'  # this shows that it was not cut off. Markdown and chats put it in brackets.
)


class Origin(StrEnum):
    """Where a setting came from. If two disagree, the one that comes first here counts."""

    GIVEN = "given"
    LEASE = "from the Lease"
    LOG = "from the log"
    ASSUMED = "assumed"


class _TooLong(BadRecord):
    """A text has no line of an elector, and is too long for anything else."""


@dataclass
class Sources:
    """What the user has passed so far.

    Attributes:
        name: the only Lease that matters, as "name" or "namespace/name"; "" for all.
        encoding: that of the files.
        values: for each field of `Settings`, the values that were found, with their origins.
        locks: the Leases and annotations.
        logs: the logs that have lines about leases.
        remarks: sentences about the input, which a report puts before its figures.
        has_recovery: whether a log or Go code shows that the elector uses client-go's option Recovery.
    """

    name: str = ""
    encoding: str = "utf-8"
    values: dict[str, list[tuple[Origin, Any]]] = field(default_factory=dict)
    locks: list[PastedLock] = field(default_factory=list)
    logs: list[ElectorLog] = field(default_factory=list)
    remarks: list[str] = field(default_factory=list)
    has_recovery: bool = False

    def read(self, arguments: Iterable[object], has_durations: bool = False) -> None:
        """Read the positional arguments of `lease_report`. Refuse a useless text only if there is nothing else to use.

        Args:
            arguments: the durations, texts and files.
            has_durations: whether a duration is also given by its name.
        """
        listed: list[object] = []
        refusals: list[RaftLabError] = []
        given_all = _flattened(arguments)
        for given in given_all:
            if isinstance(given, str) and (durations := listed_in(given)):
                listed += durations
            elif isinstance(given, Mapping):
                if not self._read_parts(PASTED, Pasted([given], [], [])):
                    self.locks += locks_in([given])  # it says why this is no Lease
            elif is_text(given):
                refusals += self._read_texts(given)
            else:
                listed.append(given)
        if refusals and len(refusals) == len(given_all) and not has_durations:
            raise refusals[0]
        self._add_listed(listed)
        if self.locks:
            self._use_locks()
        self._drop_ambiguous()

    def add(self, setting: str, value: object, origin: Origin) -> None:
        """Note a value for a field of `Settings`."""
        found = self.values.setdefault(setting, [])
        if (origin, value) in found:
            found.remove((origin, value))
        found.append((origin, value))
        del found[:-10]  # a long log may have any number of them

    def settle(self) -> tuple[Settings, dict[str, Origin], str]:
        """Return the settings, the origin of each one that was found, and where assumed durations come from.

        Raises:
            BadConfig: client-go refuses these durations, and no log is the source of any.
        """
        chosen, origins = {}, {}
        for setting, found in self.values.items():
            origins[setting], chosen[setting] = min(reversed(found), key=lambda pair: list(Origin).index(pair[0]))
        logged_timeout = chosen["request_timeout"] if origins.get("request_timeout") is Origin.LOG else 0
        try:
            durations, source = completed(chosen, logged_timeout)
        except BadConfig as refusal:
            logged = [setting for setting in NAMES if origins.get(setting) is Origin.LOG]
            if not logged:
                raise
            self.remarks.append(f"The durations in the log are set aside, because this report {refusal}.")
            self.values = {setting: found for setting, found in self.values.items() if setting not in logged}
            return self.settle()
        for setting, value in chosen.items():
            found = [(where, other) for where, other in self.values[setting] if where is not Origin.ASSUMED]
            if others := [f"{_shown(other)} ({where})" for where, other in found if other != value]:
                self.remarks.append(f"This report uses {_shown(value)} for {CALLED[setting]}, not {names(others)}.")
        fields: dict[str, Any] = chosen | durations
        return Settings(**fields), origins, source

    def _add_listed(self, durations: list[Any]) -> None:
        seconds = list(map(seconds_of, durations))
        if both := re.fullmatch(r"(\d+m) (\d+s)", " ".join(map(str, durations))):
            raise ValueError(f"{both[0]} may be one duration or two. Write {both[1]}{both[2]}, or pass all three")
        if len(seconds) > len(NAMES):
            raise ValueError(
                f"there are {len(seconds)} durations, but only three are needed: {names([*NAMES.values()])}"
            )
        for setting, value in zip(NAMES, seconds, strict=False):
            self.add(setting, value, Origin.GIVEN)

    def _read_texts(self, given: object) -> list[RaftLabError]:
        """Read a text, a file or a folder, and remark on what is not used. If nothing is, also return the error."""
        try:
            texts, unread = texts_in(given, self.encoding)
        except ReplayError as error:  # such as the empty log of a pod that has just started
            self.remarks.append(f"Not read: {error}")
            return [error]
        problems = [f"Not read: {file}" for file in unread if not file.is_harmless]
        useless, too_long = [], []
        for text in texts:
            try:
                if not self._read_text(text):
                    useless.append(text)
            except _TooLong as error:
                too_long.append(error)
        if useless:
            listed = _some([text.name for text in useless])
            problems.append(f"No settings, no Lease and no lines of a leader elector were recognized in {listed}.")
        throttling: list[str] = next(filter(None, map(about_throttling, useless)), [])
        self.remarks += [*problems, *(f"Not used: {error}." for error in too_long), *throttling]
        if len(useless) + len(too_long) < len(texts):
            return []
        if too_long:
            return [BadRecord(str(too_long[0]))]
        refusal = " ".join([*problems, f"Pass durations such as 15 10 2, a log, or a Lease. {HOW_TO_PRINT}"])
        return [BadRecord("\n\n".join([refusal, *throttling]))]

    def _read_text(self, log: Log) -> bool:
        """Read a log, a manifest, flags or Kubernetes objects. Return whether anything in it matters."""
        lines: list[Numbered] = []
        named: dict[tuple[str, str, float], None] = {}
        has_lines_of_etcd = has_config_file = False
        for number, text in log.lines():
            if line := lease_line(text):
                lines.append(Numbered(number, line))
            has_lines_of_etcd = has_lines_of_etcd or "etcdserver/" in text  # the folder of etcd's source files
            has_config_file = has_config_file or names_config_file(text)
            named |= dict.fromkeys((writer_of(text), *setting) for setting in logged_in(text))

        whole = beginning_of(log)
        if listed := listed_in(whole):
            self._add_listed(listed)
            return True
        if not lines and len(whole) > MAX_TEXT_CHARS:
            raise _TooLong(
                f"no line about leader election was recognized in {printable(log.name)}, and it is too long for a "
                f"Lease or a manifest: it has more than {MAX_TEXT_CHARS:,} characters"
            )
        if not lines:
            has_recovery = sets_recovery(whole)
            self.has_recovery |= has_recovery
            return self._read_parts(log.name, parts_without_secrets(whole)) or has_recovery

        if named and has_config_file:
            self.remarks.append(f"The durations in {log.name} are not used, because its --config file may set others.")
            named.clear()
        leases = frozenset(line.lease for _, line in lines if line.lease)
        writers = {line.writer for _, line in lines}
        for writer, setting, seconds in named:
            if writer in writers and len(leases) <= 1:  # a flag does not say which lease it is for
                self.add(setting, seconds, Origin.LOG)
        self._read_log(ElectorLog(log.name, lines, has_lines_of_etcd, leases), log)
        if re.search(r"holderIdentity|Holder Identity", whole):  # a Lease was pasted beside the log
            with suppress(BadRecord):  # or the log only quotes one
                self.locks += locks_among(parts_without_secrets(whole))
        return True

    def _read_parts(self, name: str, parts: Pasted) -> bool:
        """Read the Leases and the settings in a text that is no log. Return whether it has any."""
        values, unreadable, has_election_off = configuration_in(parts.documents, parts.other_lines)
        try:
            locks = locks_among(parts)
        except BadRecord:
            if parts.damaged or not (values or unreadable):  # a Deployment is no Lease, but it may have flags
                raise
            locks = []
        for setting, called in CALLED.items():
            different = [_shown(value) for of, value in values if of == setting]
            if len(different) > 1:
                raise BadRecord(f"{name} sets {called} to {_some(different)}. Pass only the settings of one program")

        self.locks += locks
        for setting, value in values:
            self.add(setting, value, Origin.GIVEN)
        if unreadable:
            problem = f"In {name}, there is no usable value for {names([NAMES[setting] for setting in unreadable])}."
            if not (values or locks):
                raise BadRecord(f"{problem} Write a duration such as 15s")
            self.remarks.append(problem)
        if has_election_off:
            self.remarks.append(f"In {name}, --leader-elect is false. This report applies only if you switch it on.")
        return bool(values or locks or has_election_off)

    def _read_log(self, log: ElectorLog, file: Log) -> None:
        lines = log.lines
        chosen = [numbered for numbered in lines if not numbered.line.lease or self._is_chosen(numbered.line.lease)]
        leases = sorted(log.leases)
        if leases and not any(map(self._is_chosen, leases)):
            raise BadRecord(f"the lease {self.name!r} was not recognized in {log.name}, only {_some(leases)}")
        self.logs += split_by_pod(log._replace(lines=chosen), file)
        self.has_recovery |= any(line.shows_recovery for _, line in chosen)
        if any(line.kind in _OF_COORDINATION for _, line in chosen):
            self.remarks.append(f"{_COORDINATED}.")
        for _, line in chosen:
            if not line.lease and len(leases) > 1:
                continue
            if line.kind is LeaseLineKind.RELEASE_FAILED:
                self.add("release_on_cancel", True, Origin.LOG)
            self._read_timeout(line.detail)

    def _drop_ambiguous(self) -> None:
        """Forget the settings that may be those of another lease, and those about which the logs disagree."""
        named = {lease for log in self.logs for lease in log.leases if self._is_chosen(lease)}
        elections = [lock.name for lock in self.locks if not lock.heartbeat_of]
        named |= {name for name in elections if "/" in name and self._is_chosen(name)}
        has_several_leases = bool(self.logs) and len(named) > 1
        if has_several_leases:
            self.remarks.append(
                f"The input names {_some(sorted(named))}. "
                "To read the settings of one, choose it with `--name` (`name` in Python)."
            )
        for setting, found in list(self.values.items()):
            logged = [_shown(value) for origin, value in found if origin is Origin.LOG]
            if has_several_leases:
                found[:] = [(origin, value) for origin, value in found if origin is Origin.GIVEN]
            elif len(logged) > 1:
                found[:] = [(origin, value) for origin, value in found if origin is not Origin.LOG]
                self.remarks.append(f"The lines have different values for {CALLED[setting]}: {_some(logged)}.")
            if not found:
                del self.values[setting]

    def _read_timeout(self, error: str) -> None:
        """Note the timeout that client-go has put into a request's URL.

        A URL without one proves less, because a program can also limit its requests in ways that no URL shows.
        """
        url = _URL_OF_A_LOCK.search(error)
        if url is None:
            return
        if timeout := re.search(r"\btimeout=([\w.]+)", url[1] or ""):
            with suppress(ValueError):  # the line is damaged
                self.add("request_timeout", seconds_of(timeout[1]), Origin.LOG)
        elif "Client.Timeout" not in error:
            self.add("request_timeout", 0, Origin.ASSUMED)

    def _is_chosen(self, lease: str) -> bool:
        return self.name in ("", lease, lease.partition("/")[2])

    def _use_locks(self) -> None:
        """Take LeaseDuration from the Leases, and describe them."""
        chosen = [lock for lock in self.locks if self._is_chosen(lock.name)]
        if not chosen:
            raise BadRecord(f"there is no Lease {self.name!r}, only {_some([lock.name for lock in self.locks])}")
        elections = [lock for lock in chosen if not lock.heartbeat_of]
        if not elections:
            raise BadRecord(
                f"{chosen[0].name} only shows that {chosen[0].heartbeat_of} is alive. "
                "Nobody takes it over, so it has no RenewDeadline and no RetryPeriod"
            )
        held = [lock for lock in elections if lock.record.lease_duration_seconds > 0 and not _is_released(lock)]
        if len({lock.record.lease_duration_seconds for lock in held}) > 1:
            each = [f"{lock.name} ({lock.record.lease_duration_seconds} s)" for lock in held]
            raise BadRecord(f"these Leases have different durations: {_some(each)}. Choose one with `name`")

        self.remarks += map(_described, elections[:_MAX_NAMES])
        if len(elections) > _MAX_NAMES:
            self.remarks.append(f"There are {len(elections) - _MAX_NAMES:,} more elections.")
        if held:
            self.add("lease_duration", seconds_of(held[0].record.lease_duration_seconds), Origin.LEASE)
        if all(map(_is_released, elections)):
            self.add("release_on_cancel", True, Origin.LEASE)


def _flattened(arguments: Iterable[object]) -> list[object]:
    return [item for given in arguments for item in (given if isinstance(given, list | tuple) else [given])]


def _shown(value: float | bool) -> str:
    return str(value) if isinstance(value, bool) else written(value)


def _some(texts: list[str]) -> str:
    shown = [printable(text[:100]) or "one without a name" for text in texts[:_MAX_NAMES]]
    return names(shown if len(texts) <= _MAX_NAMES else [*shown, f"{len(texts) - _MAX_NAMES:,} more"])


def _is_released(lock: PastedLock) -> bool:
    return not lock.record.holder_identity and lock.record.lease_duration_seconds == 1


def _described(lock: PastedLock) -> str:
    record = lock.record
    called = printable(lock.name[:200]) or "the lease"
    if _is_released(lock):
        return f"The last leader has released {called}. That sets its duration to 1 s, so the usual one is unknown."
    if not record.holder_identity:
        return f"The record of {called} names no holder."
    sentence = f"The holder of {called} is {printable(record.holder_identity[:200])}"
    if record.renew_time_us is not None:
        sentence += f", which last renewed it at {lock.fields['renewTime']}"
    if record.leader_transitions > 0:
        how_often = "once" if record.leader_transitions == 1 else f"{record.leader_transitions:,} times"
        sentence += f". It has changed hands {how_often}"
    if record.strategy:
        sentence += f". {_COORDINATED}"
    return f"{sentence}."
