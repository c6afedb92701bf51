"""Find logs that were handed over twice. Read twice, each election would seem to have happened twice."""

from itertools import islice

from raft_lab.tools.replay.files.texts import Text

_LINES_OF_PROOF = 20  # the logs of different servers may begin with a few equal lines, but not with this many


def originals_of_copies(texts: list[Text]) -> dict[Text, Text]:
    """Return the original of each copy. A copy may be shorter, if it was made while the server was still running."""
    originals: dict[Text, Text] = {}
    by_digest: dict[bytes, Text] = {}
    by_beginning: dict[int, Text] = {}
    for text in sorted(texts, key=_originals_first):
        equal = by_digest.setdefault(text.digest(), text)
        longer = text
        if text.line_count > _LINES_OF_PROOF:
            longer = by_beginning.setdefault(hash(tuple(islice(text.lines(), _LINES_OF_PROOF))), text)
        if equal is not text:
            originals[text] = originals.get(equal, equal)
        elif longer is not text and _begins_with(longer, text):
            originals[text] = longer
    return originals


def _originals_first(text: Text) -> tuple[int, int, int]:
    """Prefer the longest text, and then the simplest path: "s1.log" to "s1 (copy).log" and to "old/s1.log"."""
    return -text.size, len(text.place), len(text.place[-1])


def _begins_with(longer: Text, shorter: Text) -> bool:
    for line, copied in zip(longer.lines(), shorter.lines(), strict=False):
        is_unfinished = copied.number > shorter.line_count
        if line != copied and not (is_unfinished and line.text.startswith(copied.text)):
            return False
    return True
