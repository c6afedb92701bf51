"""Correct the output that an example shows, with as few changes as possible."""

import re
from difflib import SequenceMatcher


def renewed(shown: str, printed: str, gap: str) -> str:
    """Return `shown` with the printed words in place of those that differ. Its line breaks and its gaps stay.

    Args:
        shown: the output that a page or a docstring shows.
        printed: the real output.
        gap: what stands for left-out words in `shown`, such as "…".
    """
    words, real_words = list(re.finditer(r"\S+", shown)), printed.split()
    changes = SequenceMatcher(a=[word[0] for word in words], b=real_words, autojunk=False).get_opcodes()
    for kind, start, end, real_start, real_end in reversed(changes):
        if kind == "equal" or any(gap in word[0] for word in words[start:end]):
            continue
        new_words = " ".join(real_words[real_start:real_end])
        if kind == "replace":
            shown = shown[: words[start].start()] + new_words + shown[words[end - 1].end() :]
        elif start == 0:
            rest = shown[words[end].start() :] if end < len(words) else "\n"
            shown = f"{new_words} {rest}".lstrip(" ").replace(" \n", "\n")
        else:
            shown = shown[: words[start - 1].end()] + f" {new_words}".rstrip() + shown[words[end - 1].end() :]
    return shown


def renewed_line(shown: str, printed: str) -> str:
    """Return one line of a page's output, corrected after the printed line that resembles it most."""
    words = shown.split()

    def shared_words(line: str) -> int:
        return sum(block.size for block in SequenceMatcher(a=words, b=line.split()).get_matching_blocks())

    return renewed(shown, max(printed.splitlines(), key=shared_words, default=""), gap="…")
