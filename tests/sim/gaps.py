"""Notice when the gaps of a text trade places, as in "{candidate} votes for {server}".

Tests fill the same templates as the narrator, so they cannot see this mistake. transcripts/gaps.txt therefore records
each template. `renew` accepts new words for it, but not the old words with other gaps.
"""

import re
from collections import defaultdict
from pathlib import Path

from raft_lab.sim import narration
from raft_lab.sim.narration.wording import WORDS
from sim.told import GAP, ROOM, alternatives, caption_tables, wording_tables


def templates() -> str:
    """Return a line "key: template" for each text that has a gap."""
    lines = [
        f"{kind}.{part}: {text}" for kind in caption_tables() for part in ROOM for _, text in alternatives(kind, part)
    ]
    lines += [f"{kind}.text: {wording.template}" for kind, wording in WORDS.items()]
    for table in ("opening", "names", "lines"):
        lines += [f"{table}.{key}: {text}" for key, text in wording_tables()[table].items()]
    return "".join(f"{line}\n" for line in lines if GAP.search(line))


def changes(recorded: str, current: str) -> list[tuple[str, str]]:
    """Pair each new line with the lines of the same key that are gone."""
    old_lines, new_lines = set(recorded.splitlines()), set(current.splitlines())
    gone = defaultdict(list)
    for old in old_lines - new_lines:
        gone[old.partition(":")[0]].append(old)
    return sorted((old, new) for new in new_lines - old_lines for old in gone[new.partition(":")[0]])


def misspelled(recorded: str, current: str) -> list[str]:
    """Return the lines with a new gap that the narrator's code never names. It would skip such a text in silence."""
    new_gaps = set(GAP.findall(current)) - set(GAP.findall(recorded))
    code = "".join(file.read_text(encoding="utf-8") for file in Path(narration.__file__).parent.rglob("*.py"))
    unknown = {gap for gap in new_gaps if not re.search(rf"\b{gap.partition('.')[0]}\b", code)}
    return [line for line in current.splitlines() if unknown.intersection(GAP.findall(line))]


def _neighbors(template: str) -> set[tuple[str, str, str]]:
    """Return each two neighboring gaps with the words between them, if there are any."""
    pieces = GAP.split(template)
    triples = zip(pieces[1::2], pieces[2::2], pieces[3::2], strict=False)
    return {(left, words, right) for left, words, right in triples if words.strip(" .,:")}


def is_swap(old: str, new: str) -> bool:
    """Return whether only gaps have changed, or two of them have traded places around the same words."""
    if GAP.sub("{}", old) == GAP.sub("{}", new):
        return old != new
    before = _neighbors(old)
    return any((right, words, left) in before for left, words, right in _neighbors(new) - before)


def is_reordered(old: str, new: str) -> bool:
    """Return whether the same gaps come in another order. With new words, only a reader can tell if that is right."""
    before, after = GAP.findall(old), GAP.findall(new)
    return before != after and set(before) == set(after)
