"""Notice trouble that a line does not announce with a level: in plain words, or in an unknown format of JSON.

This is only a guess, so it errs on the side of caution. The worst result is a quote in place of an all-clear.
"""

import re
from collections.abc import Mapping

from raft_lab.tools.replay.account.levels import COLOUR, LogLevel, error_in, level_of_word

_LOOK_WITHIN = 2000  # characters
_DEEPEST_FIELD = 3

_NOT_DENIED = r"(?<!\bno )(?<!\b0 )(?<!without )(?<![=/-])"
_HAS_NO_VALUE = r"(?!\"?\s*[:=]\s*(?:<?nil|null|none|false|ok\b|0\b|\"\"))"
_WORDS = (
    r"errors?|exception|fatal|panic(?:ked)?|traceback|assert(?:ion)?|corrupt(?:ed|ion)?|deadlock|failed to"
    r"|failures(?=: )|core dumped|segmentation fault|double free|data race|out of memory|no space left"
)
_ERROR = re.compile(
    rf"(?i:\b{_NOT_DENIED}(?:{_WORDS})\b(?!\.\w){_HAS_NO_VALUE})"
    r"|\w(?:Error|Exception)\b(?![(.])|\b(?:FAIL|FAILED|FAILURE|CRASH REPORT)\b|\b[1-9]\d* failed(?:,| in )"
    r"|(?:\s\d+ Killed  |\]\+? +Killed|^zsh: killed)"  # what shells say about a process
    r"|SCHWERWIEGEND|FEHLER|\bGRAVE\b|严重|错误|重大"  # Java translates its levels
)
_WARNING = re.compile(
    rf"(?i:\b{_NOT_DENIED}warn(?:ing)?\b{_HAS_NO_VALUE})|[a-z]Warning: |WARNUNG|AVERTISSEMENT|ADVERTENCIA|警告"
)
_STEMS = re.compile(
    "error|exception|fatal|panic|traceback|assert|corrupt|deadlock|fail|dumped|fault|free|race|memory|space|crash"
    "|killed|warn|schwer|fehler|grave|vertiss|verten|严重|错误|重大|警告"
)
"""Each match of `_ERROR` or `_WARNING` has one of these in lowercase. Searching for them first is much faster."""

_BEGINS_ERROR = re.compile(r"fail: |crit: |not ok \d|goroutine \d+ \[|\s+at [\w.$]+\(|\[?[EF][\]/]|\[[EF] ")
_BEGINS_WARNING = re.compile(r"\[?W[\]/]|\[W ")


def alarm_in_text(text: str) -> LogLevel | None:
    """Return how serious the words of a line sound, or None if they sound calm."""
    words = COLOUR.sub("", text[:_LOOK_WITHIN])
    has_stem = _STEMS.search(words.lower()) is not None
    if _BEGINS_ERROR.match(words) or (has_stem and _ERROR.search(words)):
        return LogLevel.ERROR
    if _BEGINS_WARNING.match(words) or (has_stem and _WARNING.search(words)):
        return LogLevel.WARNING
    return None


def alarm_in_fields(fields: Mapping[str, object], depth: int = 1) -> LogLevel | None:
    """Return how serious the values of a line of JSON sound, whatever their names are."""
    if error_in(fields):
        return LogLevel.ERROR
    levels = []
    for value in fields.values():
        if isinstance(value, str):
            levels.append(LogLevel.ERROR if value == "fail" else level_of_word(value) or alarm_in_text(value))
        elif isinstance(value, dict) and depth < _DEEPEST_FIELD:
            levels.append(alarm_in_fields(value, depth + 1))
    return max(filter(None, levels), default=None)
