"""Explain what went wrong in a cluster of etcd. `incidents.toml` has the texts."""

import re
from collections import defaultdict
from collections.abc import Iterator, Sequence
from itertools import pairwise

from raft_lab.base.words import names, printable
from raft_lab.recordings.etcd_reigns import Reign, reigns_of
from raft_lab.recordings.findings import findings_in
from raft_lab.recordings.members import names_of
from raft_lab.recordings.seen import Seen
from raft_lab.recordings.signs import IS_ID, TABLE, Sign, signs_of

_HAS_NAME = re.compile(rf"{IS_ID.pattern}|\S+:\d+")  # an id in etcd, or an address in Consul; not the name of a file
_MOST_PLACES = 5


class Incidents:
    """What went wrong in a run, without what is usual in a healthy cluster."""

    def __init__(self, seen: Sequence[Seen]) -> None:
        self.unread = [one.signs["unread"] for one in seen if "unread" in one.signs]  # lines that are damaged
        is_etcd = all(IS_ID.fullmatch(one.server) for one in seen if one.says)
        # Advice for etcd must not appear for other programs, although their lines may sound similar.
        signs = [sign for sign in signs_of(seen) if is_etcd or "in" in TABLE.get(sign.kind, {})]
        self._names = names_of(signs)
        self.names = {member: name for member, name in self._names.items() if IS_ID.fullmatch(member)}  # by their ids
        self._reigns = reigns_of(signs)
        changes = pairwise(self._reigns)
        self._reasons = [old.why or Sign("unexplained", old.leader, "", new.begins) for old, new in changes]
        self._findings = findings_in(signs, self._reasons)
        latest = {sign.who: sign for sign in signs if sign.kind in ("starts", "stops") and IS_ID.fullmatch(sign.who)}
        self._down = {member: sign.at for member, sign in latest.items() if sign.kind == "stops"}
        known = {member for sign in signs for member in (sign.at.writer, sign.who, sign.said)}
        known = {*filter(IS_ID.fullmatch, known)} - {sign.who for sign in signs if sign.kind == "gone"}
        unreached = {sign.who for finding in self._findings if finding.kind == "unreached" for sign in finding.signs}
        self._has_majority = 2 * len(known & {*self._down, *unreached}) < len(known)

    @property
    def summary(self) -> str:
        """What happened, when, and whether anything needs repair. It is empty if the logs do not say anything."""
        levels = [TABLE[finding.kind].get("is") for finding in self._findings]
        important = [one for one, level in zip(self._findings, levels, strict=True) if level in ("damage", "news")]
        said, first = [], None
        if important or (self._findings and not self._reasons):
            first = (important or self._findings)[0]
            what = self._fill(TABLE[first.kind]["means"].partition(". ")[0].rstrip("."), first.signs)
            said.append(f"{_clock(first.signs[0].at)}: {what}.")
        elif self._reasons:
            said.append(self._changes())
        if self._reigns and not (first and first.kind == "unanswered"):  # it has just said that there is no leader
            said.append(self._end(self._reigns[-1]))
        if "damage" in levels:
            said.append("This needs repair.")
        elif self._reigns and not (self._reigns[-1].missed or self._down) and {*levels} <= {"over"}:
            said.append(f"These logs show {'nothing that needs repair' if self._reasons else 'no trouble'}.")
        return " ".join(said)

    def _changes(self) -> str:
        """Say when the leader changed, and why."""
        old, new, *_ = self._reigns
        lost = [new.begins, *old.missed.values(), *([old.why.at] if old.why and old.why.kind == "stops" else [])]
        since, until = _clock(min(lost, key=lambda line: line.time_us or 0)), _clock(self._reigns[-1].begins)
        if len(self._reasons) > 1:
            at_least = "" if all(reign.is_exact for reign in self._reigns[1:]) else "at least "
            what = f"the leader changed {at_least}{_times(len(self._reasons))}"
        elif self._reasons[0].kind in ("paused", "killed", "cut_off") and new.leader in old.missed and new.is_exact:
            what = "no leader"
        elif old.leader == new.leader:
            what = f"{self._name(new.leader)} was elected again"
        else:
            what = f"{self._name(new.leader)} became leader instead of {self._name(old.leader)}"
        known = [sign for sign in self._reasons if "because" in TABLE[sign.kind]]
        because = [*dict.fromkeys(self._fill(TABLE[sign.kind]["because"], [sign]) for sign in known)]
        if len(because) > _MOST_PLACES:
            because[_MOST_PLACES:] = [f"for {len(because) - _MOST_PLACES} more reasons"]
        partly = "partly " if len(known) < len(self._reasons) else ""
        why = f", {partly}because {names(because)}." if because else ". These logs do not show why."
        return f"{since if since == until else f'{since} to {until}'}: {what}{why}"

    def _end(self, last: Reign) -> str:
        """Say who leads and who is missing at the end."""
        said = []
        if self._down:
            at = _clock(max(self._down.values(), key=lambda line: line.time_us or 0))
            said = [f"Shut down by {at}, and not started again: {names([*map(self._name, self._down)])}."]
        if not last.missed and last.leader not in self._down:
            since = f" (since {_clock(last.begins)})" if last.is_exact else ""
            return " ".join([f"When these logs end, {self._name(last.leader)} leads{since}.", *said])
        if missed := {member: line for member, line in last.missed.items() if member not in self._down}:
            whose = "" if last.leader in missed else f" for {names([*map(self._name, missed)])}"
            since = _clock(missed.get(last.leader, next(iter(missed.values()))))
            said.insert(0, f"Since {since}, these logs show no leader{whose}.")
        if not self._has_majority:
            said.append("Unless other members run, there is no majority.")
        return " ".join(said)

    def explain(self) -> Iterator[str]:
        """Say what happened and what helps, in the order of importance."""
        for finding, following in pairwise([*self._findings, None]):
            assert finding
            row = TABLE[finding.kind]
            yield f"! {self._fill(row['means'], finding.signs)}"
            yield f"  Where: {self._places(finding.signs)}."
            if following and following.kind == finding.kind:
                continue  # the same helps
            if "helps" in row:
                yield f"  What helps: {row['helps']}"
            if "lesson" in row:
                yield f"  Explained in lesson {row['lesson']}."

    def _name(self, member: str) -> str:
        return self._names.get(member, member if _HAS_NAME.fullmatch(member) else "one member")

    def _fill(self, text: str, signs: Sequence[Sign]) -> str:
        """Put the members and the details into a text."""
        longest = max(sign.seconds for sign in signs)
        details = names([*dict.fromkeys(self.names.get(sign.said, sign.said) for sign in signs if sign.said)])
        if longest:
            details = f"{longest:.1f} s" if longest >= 1 else f"{longest * 1000:.0f} ms"
        who = names([*dict.fromkeys(self._name(sign.who) for sign in signs)])
        filled = text.format(who=who, said=details, times=_times(len(signs))).replace(" ()", "")
        return printable(f"O{filled[1:]}" if filled.startswith("one member") else filled)

    def _places(self, signs: Sequence[Sign]) -> str:
        """Say in which lines the signs are: for each log, the first one and how many there are."""
        logs: dict[str, list[Sign]] = defaultdict(list)
        for sign in signs:
            logs[sign.at.writer].append(sign)
        places = []
        for writer, there in logs.items():
            times = f", {_times(len(there))}" if len(there) > 1 else ""
            name, source = self._name(writer), there[0].at.source
            places.append((source if name == "one member" else f"{name} ({source})") + times)
        more = [f"{len(places) - _MOST_PLACES} more logs"] if len(places) > _MOST_PLACES else []
        return printable("; ".join(places[:_MOST_PLACES] + more))


def _times(count: int) -> str:
    return {1: "once", 2: "twice"}.get(count, f"{count} times")


def _clock(line: Seen) -> str:
    """Return when a line was written, or where it is, if it has no time."""
    found = re.search(r"\d\d:\d\d:\d\d$", line.source)
    return found[0] if found else line.source
