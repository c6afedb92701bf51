"""Put a name from a class list into the order in which people say it: given name, family name, and suffixes."""

import re

_SUFFIX = re.compile(r"[js]n?r|ii|iii|iv|2nd|3rd|4th|esq|phd|dphil|edd|mba|[bm]sc|[bm]eng|dds|cpa", re.IGNORECASE)
_SUFFIX_OR_NAME = re.compile(r"V|VI|MD|JD|[BM][AS]|MPH|RN|PE")  # Vi, Md and Ma are also names, and JD may be initials
_INITIALS = re.compile(r"(?!II|IV)([A-Z]\.?){1,2}")


def given_name_first(listed: str) -> str:
    """Return a name without commas. A comma follows the family name, unless it only sets off a suffix.

    Example:
        >>> from raft_lab.tools.grading.classroom.name_order import given_name_first
        >>> [given_name_first(name) for name in ("Ruiz, Ana", "Ana Ruiz, III", "Ruiz, Ana, Jr.", "Ruiz, Ana Jr.")]
        ['Ana Ruiz', 'Ana Ruiz III', 'Ana Ruiz Jr.', 'Ana Ruiz Jr.']
    """
    words, suffixes = _words_and_suffixes(listed)
    return " ".join([*words, *suffixes])


def without_suffixes(listed: str) -> str:
    """Return only the given name and the family name."""
    words, _ = _words_and_suffixes(listed)
    return " ".join(words)


def _words_and_suffixes(listed: str) -> tuple[list[str], list[str]]:
    first, *others = listed.split(", ")
    parts, suffixes = [first], []
    for part in others:
        follows_a_whole_name = " " in " ".join(parts) and not listed.isupper()
        if all(_is_suffix(word, follows_a_whole_name) for word in part.split()):
            suffixes.append(part)
        else:
            parts.append(part)
    lacks_given_name = len(parts) == 1 and bool(suffixes)
    if lacks_given_name and (" " not in first or _INITIALS.fullmatch(suffixes[0])):  # "Tanaka, Ii" or "De Souza, JD"
        parts.append(suffixes.pop(0))
    family, *given = parts
    words = ", ".join(given).split()
    while len(words) > 1 and _is_suffix(words[-1], follows_a_whole_name=False):
        suffixes.insert(0, words.pop())
    words += family.split()
    while len(words) > 2 and _is_suffix(words[-1], follows_a_whole_name=False):  # "Ruiz Jr., Ana"
        suffixes.insert(0, words.pop())
    return words, suffixes


def _is_suffix(word: str, follows_a_whole_name: bool) -> bool:
    letters = word.replace(".", "")
    if _SUFFIX.fullmatch(letters):
        return not re.fullmatch(r"(\w\.){2}", word)  # J.R. are initials
    is_an_initial = word == "V."
    return follows_a_whole_name and not is_an_initial and _SUFFIX_OR_NAME.fullmatch(letters) is not None
