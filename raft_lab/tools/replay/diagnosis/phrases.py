"""Put members, details and places into sentences. `incidents.toml` has the texts about each kind of symptom."""

import tomllib
from collections import defaultdict
from collections.abc import Iterable, Sequence
from pathlib import Path

from raft_lab.base.values import Value
from raft_lab.base.words import names, printable
from raft_lab.tools.replay.diagnosis.symptoms import Symptom
from raft_lab.tools.replay.members import is_member
from raft_lab.tools.replay.observation import Observation, Source
from raft_lab.tools.replay.readers.hashicorp_names import NO_ADDRESS
from raft_lab.tools.replay.symptoms import SymptomKind

MAX_ITEMS_LISTED = 5
_UNKNOWN_MEMBER = "one member"


class Explanation(Value):
    """The texts about one kind of symptom. The first lines of `incidents.toml` describe the fields."""

    means: str
    more: str = ""
    helps: str = ""
    helps_hashicorp: str = ""
    lesson: str = ""
    because: str = ""


_TEXTS = tomllib.loads(Path(__file__).with_name("incidents.toml").read_text(encoding="utf-8"))
EXPLANATIONS = {SymptomKind(kind): Explanation(**texts) for kind, texts in _TEXTS.items()}


class Phrases:
    """Words parts of a report.

    Args:
        known_names: the names of members, by their ids or streams.
        lines: the lines of the run, in order.
    """

    def __init__(self, known_names: dict[str, str], lines: Sequence[Observation]) -> None:
        self._known_names = known_names
        self._times_before = _times_before(lines)
        dated = (line.source.time for line in lines if line.source.style.has_date)
        self._needs_dates = len({time.date() for time in dated if time}) > 1
        self._writers = {"", *(line.writer for line in lines)}

    def time(self, line: Observation) -> str:
        """Return when a line was written. A panic shows no time, so only an earlier line limits it."""
        if earlier := self._times_before.get(line.source):
            return f"{self._time_in(earlier)} or later"
        return self._time_in(line.source)

    def _time_in(self, source: Source) -> str:
        return source.date_and_time if self._needs_dates else source.time_of_day

    def name(self, member: str) -> str:
        """Return what the report calls a member."""
        if member in self._known_names:
            return self._known_names[member]
        is_only_a_file = member in self._writers and not is_member(member)
        return _UNKNOWN_MEMBER if is_only_a_file else member

    def names(self, members: Iterable[str]) -> str:
        """List members, each only once."""
        return names(sorted(set(map(self.name, members))))

    def fill(self, text: str, symptoms: Sequence[Symptom]) -> str:
        """Put the members and the details of symptoms into a text."""
        members = self.names(symptom.member for symptom in symptoms)
        writers = {symptom.writer for symptom in symptoms}
        witnesses = self.names(writers) if len(writers) == 1 and all(map(is_member, writers)) else "Other members"
        filled = text.format(who=members, by=witnesses, detail=self._details(symptoms), times=times(len(symptoms)))
        filled = filled.replace(" ()", "")  # parentheses around a detail that these symptoms lack
        return printable(filled)

    def _details(self, symptoms: Sequence[Symptom]) -> str:
        """Return the longest duration in the symptoms. If their details are not durations, list them."""
        longest_s = max(symptom.seconds for symptom in symptoms)
        if longest_s >= 1:
            return f"{longest_s:.1f} s"
        if longest_s > 0:
            return f"{longest_s * 1000:.0f} ms"
        return names(
            each_once(self._known_names.get(symptom.detail, symptom.detail) for symptom in symptoms if symptom.detail)
        )

    def places(self, symptoms: Sequence[Symptom]) -> str:
        """Say in which lines the symptoms are: for each log, the first line and how many there are."""
        by_writer: dict[str, list[Symptom]] = defaultdict(list)
        for symptom in symptoms:
            by_writer[symptom.writer].append(symptom)
        places = []
        for writer, in_this_log in by_writer.items():
            name = self.name(writer)
            source = in_this_log[0].line.source
            place = str(source) if name == _UNKNOWN_MEMBER else f"{name} ({source})"
            if len(in_this_log) > 1:
                place += f", {times(len(in_this_log))}"
            places.append(place)
        if len(places) > MAX_ITEMS_LISTED:
            places[MAX_ITEMS_LISTED:] = [f"{len(places) - MAX_ITEMS_LISTED} more logs"]
        return printable("; ".join(places))


def as_sentence(text: str) -> str:
    """Begin with a capital letter, unless the text begins with a name."""
    return text[0].upper() + text[1:] if text.startswith((_UNKNOWN_MEMBER, NO_ADDRESS)) else text


def each_once(texts: Iterable[str]) -> list[str]:
    """Leave out repetitions."""
    return list(dict.fromkeys(texts))


def times(count: int) -> str:
    """Say how often something happened."""
    return {1: "once", 2: "twice"}.get(count, f"{count} times")


def _times_before(lines: Sequence[Observation]) -> dict[Source, Source]:
    """Return, for each line without a time, the last line of its writer before it that has one."""
    latest: dict[str, Source] = {}
    times_before = {}
    for line in lines:
        if line.source.time is not None:
            latest[line.writer] = line.source
        elif line.writer in latest:
            times_before[line.source] = latest[line.writer]
    return times_before
