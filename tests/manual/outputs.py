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
    shown_lines, printed_lines = shown.splitlines(keepends=True), printed.splitlines()
    if len(printed_lines) == 1:  # a docstring may have broken it
        return _with_words(shown, printed, gap)
    if len(shown_lines) != len(printed_lines):  # it is not clear which lines belong together
        return shown
    return "".join(_with_words(line, real, gap) for line, real in zip(shown_lines, printed_lines, strict=True))


def _with_words(shown: str, printed: str, gap: str) -> str:
    words, real_words = list(re.finditer(r"\S+", shown)), printed.split()
    changes = SequenceMatcher(a=[word[0] for word in words], b=real_words, autojunk=False).get_opcodes()
    for kind, start, end, real_start, real_end in reversed(changes):
        old_words, new_words = [word[0] for word in words[start:end]], " ".join(real_words[real_start:real_end])
        if kind == "equal" or any(gap in word and word != gap for word in old_words):
            continue
        if gap in old_words:
            new_words = _around_gap(old_words, real_words[real_start:real_end], gap)
        if kind == "replace":
            shown = shown[: words[start].start()] + new_words + shown[words[end - 1].end() :]
        elif start == 0:
            rest = shown[words[end].start() :] if end < len(words) else "\n"
            shown = f"{new_words} {rest}".lstrip(" ").replace(" \n", "\n")
        else:
            shown = shown[: words[start - 1].end()] + f" {new_words}".rstrip() + shown[words[end - 1].end() :]
    return shown


def _around_gap(shown: list[str], printed: list[str], gap: str) -> str:
    """Return as many of the printed words as are shown before and after the gap."""
    before, after = shown.index(gap), shown[::-1].index(gap)
    if len(printed) <= before + after:
        return " ".join(printed)
    return " ".join([*printed[:before], gap, *printed[len(printed) - after :]])


def renewed_line(shown: str, printed: str) -> str:
    """Return one line of a page's output, corrected after the printed line that begins alike and resembles it most."""
    words = shown.split()
    alike = [line for line in printed.splitlines() if line.split()[:1] == words[:1]]

    def shared_words(line: str) -> int:
        return sum(block.size for block in SequenceMatcher(a=words, b=line.split()).get_matching_blocks())

    return renewed(shown, max(alike, key=shared_words, default=""), gap="…")
