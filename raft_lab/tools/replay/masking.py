"""Show only those words of a log that are recognized as harmless, so that a secret of an unknown form stays hidden.

A secret can look like anything, so this module does not look for secrets. It knows what the rest of a log looks like:
plain words, numbers, addresses, paths and ids. Every other word is masked. A password may be a plain word, too, so the
word's place decides how much we trust it. `masking.toml` has the lists of words.

Mask a text before you shorten it, since the part that is cut may be what warns of a secret.
"""

import re
import tomllib
from collections.abc import Callable, Iterator
from enum import IntEnum
from functools import lru_cache
from pathlib import Path

MASK = "MASKED"


class _Trust(IntEnum):
    """Which words are shown in a place. Each level includes those before it."""

    NONE = 0  # the value of `password=`
    COMMON = 1  # common words, small numbers, durations and IP addresses: wherever a secret may be
    PLAIN = 2  # all plain words, numbers and ids of etcd: in a sentence
    NAMES = 3  # all names in lowercase: after a word such as `peer=`


_LISTS = tomllib.loads(Path(__file__).with_name("masking.toml").read_text(encoding="utf-8"))
_WARNINGS, _BEFORE_NAMES, _KNOWN_FIELDS, _COMMON = (
    frozenset(word + ending for word in _LISTS[name].split() for ending in ("", "s"))
    for name in ("warnings", "before_names", "known_fields", "common")
)
_IN_WARNINGS = re.compile("|".join(_LISTS["in_warnings"].split()))
_ENDS_OF_WARNINGS = tuple(_LISTS["ends_of_warnings"].split())
_VOCABULARY = _WARNINGS | _BEFORE_NAMES | _KNOWN_FIELDS | _COMMON

_TIME = r"(?:\d{4}-\d\d-\d\dT)?\d\d?:\d\d:\d\d(?:\.\d{1,9})?(?:Z|[+-]\d\d:?\d\d)?"
_LETTER = r"""[^\s"'`()\[\]{}<>,;=:\\|&?@…/]"""  # or anything else that does not end a word
_WORD = re.compile(
    r"(?P<escape>\\+(?:[nrt]|u00[\da-f]{2}))"
    r'|(?<=://)(?:(?!://)[^\s"])+(?=@)'  # all before the host of a URL, whichever signs it has
    r"|\[[\da-f]*:[\da-f:.]+\](?::\d{1,5})?"  # an address of IPv6
    r"|system:[a-z\d:.-]*[a-z\d]"  # a user of Kubernetes
    rf"|(?:{_TIME})(?!{_LETTER})"
    rf"|{_LETTER}+(?::\d{{1,5}}(?!\w|\.\d){_LETTER}*)?"  # a port belongs to its host
)
_PART = re.compile(r"[A-Z]?[a-z]+|[A-Z]+(?![a-z])")  # of "apiKey" or "API_KEY"

# What is between a name and its value
_ASSIGNMENT = re.compile(
    r"""[\\"'\]]*\s*:?=>?\s*[^\s,]*"""  # name=value, "name" => "value"
    r"""|[\\"']*:(?!//)[^\s,]*"""  # name:value. With a space, as in "cannot dial: timeout", a sentence goes on.
    r"""|[\\"']+:\s+[^\s,]+"""  # "name": "value"
    r"|>"  # <name>value
)
_OPENING = re.compile(r"""[=:\s][^"'\[{(]*["'\[{(]|^>$""")
_CLOSING = {'"': r'"(?!\w)', "'": r"'(?!\w)", "[": r"\]", "{": r"\}", "(": r"\)", ">": "</"}
_BEFORE_HOST = re.compile(r"@(?!v\d|sha256:)")  # Go's modules and images have a version after their "@"
_URL_OR_PATH = re.compile(r"[a-z]{2,12}://|/|(?<=/)")

# The forms of harmless words
_AMOUNT = r"[+-]?(?:[\d.]{1,20}(?:[nuµm]?s|[hm%]|[kKMG]i?B))+"
_IP_ADDRESS = r"\d{1,3}(?:\.\d{1,3}){3}(?::\d{1,5})?|\[.*"
_DATE = r"\d{4}-\d\d-\d\d"
_TOO_SHORT = r"-{0,2}\w{0,2}|\d{3}|\W{1,3}"
_COMMON_FORM = re.compile(rf"{_AMOUNT}|{_IP_ADDRESS}|{_TIME}|{_DATE}|{_TOO_SHORT}|system:.+|{MASK}(?:_\d+)?")
_NUMBER = r"[+#-]?\d[\d.:-]{0,24}(?:e[+-]?\d+)?|\+?0x[\da-f]{1,16}"
_OF_ETCD = r"[\da-f]{14,16}|[\da-f]{16}(?:-[\da-f]{16})?\.[a-z.]+"  # an id, or a file of the log or of a snapshot
_NUMBER_OR_ID = re.compile(f"{_NUMBER}|{_OF_ETCD}")
_NAME = re.compile(r"[a-z\d][a-z\d._-]*(?::\d{1,5})?")
_HOST_AND_PORT = re.compile(r"(?:[a-z][a-z\d._-]*|[A-Za-z]+):\d{1,5}")
_HUMP = r"[A-Z]{0,5}[A-Z][a-z]{2,18}|To|Id|Is|Of|No"
_PLAIN_PIECE = re.compile(
    rf"[A-Z]?[^\WA-Z\d]{{0,20}}(?:{_HUMP}){{0,8}}(?:[A-Z]{{2,4}}s?|V\d)?|[A-Z]{{1,12}}"  # "appendEntries", "EOF"
    r"|(?P<stem>[A-Za-z]+)\d{1,3}|\d{1,5}|v\d+(?:alpha|beta)\d|k\ds|Test[A-Z][A-Za-z\d]*"  # "srv2", "k3s", Go's tests
)
_MAX_STEM_CHARS = 5  # of a word that is not in our lists and ends with digits: "infra2" is a name, "hunter2" may not be
_END_OF_A_POD = re.compile(r"(?:-[bcdfghj-np-tv-xz24-9]{5,10}){1,2}$")  # Kubernetes adds these letters to a name
_WORDS_BEFORE_WARNING = 6  # that may be the secret which it names
_MAX_WORD_CHARS = 160
_MAX_ACRONYM_CHARS = 12
_MAX_CACHED_WORDS = 10_000


def masked(text: str, field: str = "", mask_for: Callable[[str], str] = lambda _: MASK) -> str:
    """Return a text with a mask in place of each word that may be a secret.

    Args:
        text: a message, or the value of a field.
        field: the name of that field.
        mask_for: returns the mask for what is hidden.
    """
    hidden: list[tuple[int, int]] = []
    follows_mask = False
    for word, trust in _with_less_trust_before_warnings(list(_words_with_trust(text, field))):
        start, end = word.span()
        gap = text[hidden[-1][1] : start] if follows_mask else ""
        is_attached = follows_mask and re.search(r'[\s"@<]', gap) is None  # so it may be the rest of a secret
        is_hidden = is_attached or not _is_shown(word[0], trust)
        if is_hidden and follows_mask and (is_attached or gap.isspace()):
            hidden[-1] = (hidden[-1][0], end)
        elif is_hidden:
            hidden.append((start, end))
        follows_mask = is_hidden

    pieces: list[str] = []
    position = 0
    for start, end in hidden:
        pieces += (text[position:start], mask_for(text[start:end]))
        position = end
    return "".join((*pieces, text[position:]))


class NumberedMasks:
    """Masks such as MASKED_1 and MASKED_2. They keep different commands different, as the rules of Raft need."""

    def __init__(self) -> None:
        self._numbers: dict[str, int] = {}

    def in_text(self, text: str) -> str:
        """Return a text as `masked` does, but with numbered masks."""
        return masked(text, mask_for=self._mask_for)

    def in_value(self, name: str, value: str) -> str:
        """Return a mask if a field's name warns of a secret, and otherwise its value."""
        return self._mask_for(value) if _warns(name) else value

    def _mask_for(self, secret: str) -> str:
        return f"{MASK}_{self._numbers.setdefault(secret, len(self._numbers) + 1)}"


def _words_with_trust(text: str, field: str) -> Iterator[tuple[re.Match[str], _Trust]]:
    """Yield each word with the trust that its place deserves."""
    text_limit = _limit_in_field(field, text, 0) if field else _Trust.NAMES  # for all the remaining words
    value_limit, value_end = _Trust.NAMES, 0
    previous, previous_end, previous_gap = "", 0, ""
    is_in_path = False
    for word in _WORD.finditer(text):
        if word["escape"]:
            continue
        start = word.start()
        gap = text[previous_end:start]
        if start >= value_end:
            value_limit = _Trust.NAMES
        if (limit := _limit_after(previous, gap, word)) <= min(value_limit, _Trust.COMMON):
            value_limit, value_end = limit, max(value_end, _end_of_value(gap, text, start))
        if _warns_of_more(previous, gap) and not previous_gap.endswith("/"):  # a file or a lock may be called "token"
            text_limit = min(text_limit, _Trust.COMMON)

        begins_path = gap.endswith(" /") and text.startswith("/", word.end())  # a password may begin with "/", too
        is_in_path = begins_path or (is_in_path and gap == "/")
        is_name = gap.endswith("://") or (_last_part_of(previous or field) in _BEFORE_NAMES and "/" not in gap)
        trust = min(_Trust.NAMES if is_name else _Trust.PLAIN, text_limit, value_limit)
        if _is_login(word, gap):
            trust = _Trust.NONE
        elif is_in_path and trust is _Trust.COMMON:
            trust = _Trust.PLAIN
        yield word, trust
        previous, previous_end, previous_gap = word[0], word.end(), gap


def _with_less_trust_before_warnings(words: list[tuple[re.Match[str], _Trust]]) -> list[tuple[re.Match[str], _Trust]]:
    """Lower the trust where a secret may come before its name, as in `invalid value "swordfish" for flag -password`."""
    result = []
    words_in_reach = 0
    for word, trust in reversed(words):
        is_in_path = word.string.endswith("/", 0, word.start())
        may_be_meant = words_in_reach > 0 and trust is _Trust.PLAIN and not is_in_path
        result.append((word, _Trust.COMMON if may_be_meant else trust))
        words_in_reach = _WORDS_BEFORE_WARNING if _warns(word[0]) and not is_in_path else words_in_reach - 1
    return result[::-1]


def _limit_after(previous: str, gap: str, word: re.Match[str]) -> _Trust:
    """Return the highest trust for a value that begins with this word, judging by the word before it."""
    if gap.endswith("?"):  # any field in the query of a URL may grant access, even `code=`
        return _Trust.COMMON
    if not _PART.search(previous):
        return _Trust.NAMES
    is_flag = previous.startswith("-")
    is_number_in_json = gap.endswith('": ') and word[0].isdecimal()
    is_quoted_password = "pass" in previous.lower() and gap.lstrip(": \\") in ("'", '"')
    if is_flag or is_number_in_json or is_quoted_password or _ASSIGNMENT.fullmatch(gap):
        return _limit_in_field(previous, word.string, word.start())
    return _Trust.COMMON if _warns(previous) and gap != "/" else _Trust.NAMES


def _limit_in_field(name: str, text: str, start: int) -> _Trust:
    """Return the highest trust for a field's value. We trust no field that we do not know."""
    if _warns(name):
        return _Trust.NONE
    ending = _last_part_of(name)
    if ending in _BEFORE_NAMES or ending in _KNOWN_FIELDS or _URL_OR_PATH.match(text, start):
        return _Trust.NAMES
    return _Trust.COMMON


def _end_of_value(gap: str, text: str, start: int) -> int:
    """Return where a value ends: at the quote or the bracket that closes it, or else at a space."""
    opening = _OPENING.search(gap)
    closing = re.compile(_CLOSING[opening[0][-1]] if opening else r"\s").search(text, start)
    return closing.start() if closing else len(text)


def _is_login(word: re.Match[str], gap: str) -> bool:
    """Return whether a word comes before the "@" of an address, or only looks like a host and a port: "pin:1234"."""
    is_before_host = _BEFORE_HOST.match(word.string, word.end()) is not None
    return is_before_host or (":" in word[0] and _warns(word[0]) and not gap.endswith("://"))


def _warns_of_more(word: str, gap: str) -> bool:
    """Return whether a secret may come anywhere after this word. In etcd's requests, `key:` only names a key."""
    is_key = word.lower().endswith(("key", "keys", "key-data")) and not _ASSIGNMENT.fullmatch(gap)
    return is_key or _warns(word)


@lru_cache(maxsize=_MAX_CACHED_WORDS)
def _warns(word: str) -> bool:
    if word.lower().replace("_", "-").endswith("initial-cluster-token"):  # it only tells clusters of etcd apart
        return False
    has_such_part = any(part in _WARNINGS or part.endswith(_ENDS_OF_WARNINGS) for part in _parts_of(word))
    return has_such_part or bool(_IN_WARNINGS.search(word.lower()))


@lru_cache(maxsize=_MAX_CACHED_WORDS)
def _last_part_of(word: str) -> str:
    return "".join(_parts_of(word)[-1:])


def _parts_of(word: str) -> list[str]:
    return [part.lower() for part in _PART.findall(word)]


@lru_cache(maxsize=_MAX_CACHED_WORDS)
def _is_shown(word: str, trust: _Trust) -> bool:
    if trust is _Trust.NONE or len(word) > _MAX_WORD_CHARS:
        return False
    word = word.rstrip(".!-")
    if _COMMON_FORM.fullmatch(word) or _is_common(word):
        return True
    if trust is _Trust.COMMON or re.match(r"-[A-Za-z]", word):  # a flag's value may follow its letter: -pSECRET
        return False
    if _NUMBER_OR_ID.fullmatch(word) or _HOST_AND_PORT.fullmatch(word):
        return True
    if trust is _Trust.NAMES and _NAME.fullmatch(word):
        return True
    if "--" in word.lstrip("-"):  # as around a key in PEM
        return False
    return all(map(_is_plain, re.split(r"[._+-]", _END_OF_A_POD.sub("", word).lstrip("*"))))


def _is_common(word: str) -> bool:
    pieces = re.split(r"[._-]", re.sub(r"-\d$", "", word.lstrip("-")))
    return all(piece.lower() in _VOCABULARY or _has_common_parts(piece) for piece in pieces)


def _has_common_parts(piece: str) -> bool:
    return piece.isascii() and piece.isalpha() and _VOCABULARY.issuperset(_parts_of(piece))


def _is_plain(piece: str) -> bool:
    """Return whether a piece of a word has the form of a word that people or programmers write."""
    if piece.lower() in _VOCABULARY:
        return True
    if (found := _PLAIN_PIECE.fullmatch(piece)) is None:
        return False
    capitals = sum(map(str.isupper, piece))
    if len(piece) > _MAX_ACRONYM_CHARS and 3 * capitals > len(piece):  # random letters have more capitals than names
        return False
    stem = found["stem"] or ""
    is_short_name = len(stem) <= _MAX_STEM_CHARS and len(piece) - len(stem) <= 2
    return not stem or is_short_name or stem in _VOCABULARY
