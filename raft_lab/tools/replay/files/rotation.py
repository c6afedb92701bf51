"""Recognize the files that were rotated from one log, such as etcd.log.2.gz, etcd.log.1 and etcd.log."""

import re
from collections import defaultdict, deque
from itertools import islice, pairwise

from raft_lab.tools.replay.files.obstacles import Place
from raft_lab.tools.replay.files.texts import Text
from raft_lab.tools.replay.sorting.times import SECOND_US, is_date, time_of

_COMPRESSION = re.compile(r"\.(?:gz|bz2|xz)$", re.IGNORECASE)
_NUMBER = re.compile(r"\.\d{1,3}$")
_DATE = re.compile(r"[-._](?:\d{4}-?\d\d-?\d\d(?:[-T_][\d.-]*\d)?|\d{19})(?=\.log$|$)")  # or nanoseconds since 1970
_HASHICORP_NAME = re.compile(r".*-\d{19}\.log")  # these programs may give even the current log such a name
_LINES_TO_SEARCH = 50  # for a time, at each end of a log
_MAX_CHARS_SEARCHED = 1000  # characters of a line


def series_in(texts: list[Text]) -> list[list[Text]]:
    """Group the texts into series, each with its oldest text first. Most series have only one text."""
    by_original_name: dict[Place, list[Text]] = defaultdict(list)
    for text in texts:
        *folder, name = text.place
        original_name = _DATE.sub("", _NUMBER.sub("", _COMPRESSION.sub("", name)))
        by_original_name[*folder, original_name].append(text)

    series = []
    for original, similar in by_original_name.items():
        if len(similar) > 1 and _names_prove_rotation(original, similar) and (ordered := _one_after_another(similar)):
            series.append(ordered)
        else:
            series += [[text] for text in similar]
    return series


def _names_prove_rotation(original: Place, texts: list[Text]) -> bool:
    """Return whether the current log is among the files. The others alone may be from several servers or runs."""
    names = [_COMPRESSION.sub("", text.place[-1]) for text in texts]
    return original[-1] in names or all(_HASHICORP_NAME.fullmatch(name) for name in names)


def _one_after_another(texts: list[Text]) -> list[Text]:
    """Return the texts in the order of their times, or [] if the times overlap or are unknown."""
    spans = {}
    for text in texts:
        times_us = _times_at_both_ends(text)
        if not times_us:
            return []
        spans[text] = (min(times_us), max(times_us))
    ordered = sorted(texts, key=lambda text: spans[text])
    for older, newer in pairwise(ordered):
        _, older_end = spans[older]
        newer_beginning, _ = spans[newer]
        # Threads write slightly out of order, so the parts may overlap for a moment.
        if older_end > newer_beginning + SECOND_US or spans[older] == spans[newer]:
            return []
    return ordered


def _times_at_both_ends(text: Text) -> list[int]:
    lines = text.lines()
    ends = [*islice(lines, _LINES_TO_SEARCH), *deque(lines, maxlen=_LINES_TO_SEARCH)]
    times_us = [time_of(line.text[:_MAX_CHARS_SEARCHED]) for line in ends]
    return [time_us for time_us in times_us if time_us is not None and is_date(time_us)]
