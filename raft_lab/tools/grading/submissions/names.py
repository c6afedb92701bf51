"""Find the student's name in the names of files and folders."""

import hashlib
import re
import unicodedata
from collections.abc import Collection, Iterable, Sequence
from itertools import product

# Canvas's file names have no time. They say only one of these two things.
LATE = "late"
ON_TIME = "on time"

# How platforms name files. Each pattern in `_PLATFORMS` has the groups `name` and `id`, and may have `time` or `late`.
_OWN_NUMBERS = (  # where Canvas puts the IDs of the student and of the file, people put dates and lessons
    r"0\d_"  # 07_2026_10_05
    r"|\d+_0\d_|\d{4,}_\d\d?_"  # 20231234_07_, 2026_10_05
    r"|\d\d?_(?:\d\d?_20\d\d(?!\d)|20\d\d_\d\d_\d\d(?!\d))"  # 5_10_2026, 7_2026_10_05
    r"|20\d\d[01]\d[0-3]\d_\d{4}(?:\d\d)?_"  # 20261005_0930_
)
_CANVAS_REST = rf"_(?P<late>LATE_)?(?!{_OWN_NUMBERS})(?P<id>\d+)_(?:\d+_.+|text|link)"
# Canvas keeps underscores in names. To tell such names from an instructor's own, such as ada_lee_2026_10_05_raft,
# ask for lower case and for numbers that look like Canvas's.
_CANVAS_NUMBERS = r"(?=_LATE_|_(?!20\d\d_\d\d_\d\d(?!\d))[1-9]\d+_(?:[1-9]\d+_|text$|link$))"
_CANVAS_WORDS = r"(?-i:[^\W_A-Z]+(?:_(?!\d+_)[^\W_A-Z]+)+)"
_CANVAS_GROUP = r"\w*?(?:group|team|gruppe)_\d{1,2}"
# Blackboard begins with the assignment's title. A username has no spaces, and does not begin with a short number.
_BLACKBOARD_TITLE = r"(?:[^_]*_(?:(?:[^_]* [^_]*|\d{1,2})_)*)?"
_BLACKBOARD = _BLACKBOARD_TITLE + r"(?P<name>.+)_attempt_(?P<time>%s).*(?P<id>)"  # %s stands for the form of the time
_BRIGHTSPACE_TIME = r".*?\d{4}\b(?:,?\s\d[\d:._]{2,7}(?:\s?[AP]\.?M\b\.?|(?=$| - )))?"
_PLATFORMS = (  # the most distinctive ones first, because each name ends with one that the student chose
    r"(?:(?:default )?(?:group|team|gruppe)\b[^_]*?-)?(?P<name>.+)_(?P<id>\d+)_assignsubmission_.*",  # Moodle
    _BLACKBOARD % r"\d{4}(?:-\d\d){5}",  # HW_1_ada_attempt_2026-10-05-09-30-00_07-kubernetes
    rf"(?P<name>{_CANVAS_GROUP}){_CANVAS_NUMBERS}{_CANVAS_REST}",  # group_7_12_56_07-kubernetes
    rf"(?P<name>[^_\s]+){_CANVAS_REST}",  # turingalan_LATE_12_56_07-kubernetes
    r"(?P<late>LATE_)?(?P<name>anon)_(?P<id>\w{5})_(?:\d+_.+|text|link)",  # Canvas, if it hides the names
    rf"(?P<name>{_CANVAS_WORDS}){_CANVAS_NUMBERS}{_CANVAS_REST}",  # group_a_LATE_12_56_07-kubernetes
    _BLACKBOARD % r"\d{4}-[\d-]+",  # the same with a time in another form
    rf"(?P<id>\d+)-\d+ - (?P<name>.+?) ?- (?P<time>{_BRIGHTSPACE_TIME}).*",  # 12-5 - Ada - Oct 5, 2026 930 AM
    r"(?P<name>.+)_gradescope_(?P<time>.*)(?P<id>)",  # what `listing.py` makes of Gradescope's list
)

# What Moodle, Blackboard, Canvas and Brightspace put in front of the name that a student gave a file
PREFIX = (
    r"[^/]*?(_assignsubmission_file_|_attempt_[\d-]+_)"
    rf"|{_CANVAS_GROUP}_\d+_\d+_"
    r"|[^/]*?((_\d+|anon_\w{5})_\d+_|\d\s?[AP]M - |\d{4} \d{3,4} - )"
)
# What they add to the name of a second upload: raft-1.py, raft (1).py
COPY = re.compile(r"(-\d{1,3}| ?\(\d{1,3}\))(?=(\.\w+)?$)")

_NAME_AFTER_LESSON = r"_((?!copy|final|solution)[^\W\d_]{2}.*)"  # 07-kubernetes_bob, but not 07-kubernetes_v2

# A word that names work, not a student: a single letter, or one of these words or a number or both, such as hw2
_DESCRIBING_WORK = "my|the|of|new|old|late|final|submitted|(home|course|class)?work|hw|v"
_KINDS_OF_WORK = (
    "lesson|week|lab|exercise|assignment|project|task|class|course|section|tutorial|notebook|file|folder|submission"
    "|solution|answer|version|attempt|draft|part|copy|backup|code|raft|src|test|build|target|dist|cmd|abgabe|aufgabe"
)
_PLURAL = "(s|n)?"  # in English or German
_NUMBER_OR_YEAR = r"(\d{0,3}|20\d\d)"
_WORK = re.compile(rf"\w|({_DESCRIBING_WORK}|({_KINDS_OF_WORK}){_PLURAL})?{_NUMBER_OR_YEAR}")

NOT_IN_NAMES_ON_WINDOWS = re.compile(r'[<>:"/\\|?*\x00-\x1f]')
_DEVICE_ON_WINDOWS = re.compile(r"(con|prn|aux|nul|(com|lpt)[0-9¹²³]|con(in|out)\$) *(\.|$)", re.IGNORECASE)
_LOST_LETTER = re.compile("[?\ufffd]")  # what a spreadsheet writes for a letter that it cannot save
_LAST_ACCENT = "\u036f"  # the combining marks after this one are parts of letters, such as the vowel signs of Hindi


def student_of(stem: str, lessons: Collection[str]) -> str:
    """Return the student that a file or folder belongs to, given its name without an ending, or ''.

    Learning platforms add numbers and dates. Only the student's own number is kept, for namesakes.

    Args:
        stem: the name of the file or folder.
        lessons: the names of the work, which are removed. If there are none, only a platform's names are changed.

    Example:
        >>> from raft_lab.tools.grading.submissions.names import student_of
        >>> student_of("turingalan_LATE_12_56_07-kubernetes", ())
        'turingalan_12'
        >>> student_of("ada_07-kubernetes", ["07-kubernetes"])
        'ada'
    """
    if match := _by_platform(stem):
        return f"{match['name']}_{match['id']}" if match["id"] else match["name"]
    if lessons and (student := numbered_by_hand(stem)):
        return student
    for lesson in lessons:
        not_inside_a_word = "(?!(?<=[a-z])[a-z])"  # Kraft is no raft
        if match := re.search(not_inside_a_word + re.escape(lesson), stem, re.IGNORECASE):
            return _name_beside_lesson(before=stem[: match.start()], after=stem[match.end() :])
    return stem


def _name_beside_lesson(before: str, after: str) -> str:
    """Return the student's name, given what stands before and after the lesson in a file's name, or ''."""
    if name := re.sub("^copy of ", "", before, flags=re.IGNORECASE).strip("_- "):
        return name
    match = re.fullmatch(_NAME_AFTER_LESSON, after, re.IGNORECASE)
    return match[1] if match else ""


def _by_platform(stem: str) -> re.Match[str] | None:
    """Return the parts of a name that a learning platform has made, or None for any other name."""
    for pattern in _PLATFORMS:
        match = re.fullmatch(pattern, stem, re.IGNORECASE)
        if not match:
            continue
        if _is_canvas(match) and not is_person(match["name"]):  # hw_7_2_final only looks like Canvas's
            continue
        return match
    return None


def _is_canvas(match: re.Match[str]) -> bool:
    return "late" in match.re.groupindex  # only Canvas's patterns have this group


def numbered_by_hand(stem: str) -> str:
    """Return the name and the first number of a file such as stone_20231234_07_kubernetes, or ''."""
    match = re.fullmatch(r"([^_\s]+)_(\d+)_\d+_.+", stem)
    return f"{match[1]}_{match[2]}" if match and is_person(match[1]) else ""


def students_named_in(names: Iterable[str]) -> set[str]:
    """Return the students after whom a learning platform has named these files or folders."""
    return {student for name in names if (student := student_of(name, lessons=())) != name}


def is_from_blackboard(name: str) -> bool:
    """Return whether Blackboard has named this file."""
    return re.search(r"_attempt_\d{4}-", name) is not None


def time_of(stems: Sequence[str]) -> str:
    """Return when a file was handed in, as `time_in` does, given the names from its student's folder down to its own.

    Students choose the names inside a platform's folder, so these are ignored. An instructor may also have sorted a
    platform's files into plain folders. There, a name that merely looks like Canvas's does not prove it came in time.
    """
    outer, *inner = stems
    if _by_platform(outer):
        return time_in(outer)
    for stem in inner:
        time = time_in(stem)
        is_a_date = time not in ("", LATE, ON_TIME)
        is_marked_late = time == LATE and "LATE_" in stem  # Canvas writes capitals; "late_" is a student's own word
        if is_a_date or is_marked_late:
            return time
    return ""


def time_in(stem: str) -> str:
    """Return when a file was handed in, in its platform's words, LATE or ON_TIME if only that is known, or ''."""
    match = _by_platform(stem)
    if not match:
        return ""
    if _is_canvas(match):
        return LATE if match["late"] else ON_TIME
    return match.groupdict().get("time", "")


def upload_number(path: str) -> int:
    """Return Canvas's number for a file, or 0 if its name has none. A later upload has a higher number."""
    name = path.partition("/")[0]
    match = _by_platform(name)
    if not (match and _is_canvas(match)):
        return 0
    number = re.match(r"_(\d{1,30})_", name[match.end("id") :])
    return int(number[1]) if number else 0


def is_person(name: str) -> bool:
    """Return whether a name may be a student's, and not just that of some work, such as "Homework 1 (1)"."""
    return not all(map(_WORK.fullmatch, re.findall(r"[^\W_]+", name.casefold())))


def plain(text: str) -> str:
    """Return the letters and digits of a text, without accents and in lower case. Vowel signs belong to the letters."""
    decomposed = unicodedata.normalize("NFKD", text.casefold())
    return "".join(character for character in decomposed if character.isalnum() or _is_part_of_letter(character))


def _is_part_of_letter(character: str) -> bool:
    return unicodedata.category(character).startswith("M") and character > _LAST_ACCENT


def may_be_called(name: str, *ids: str) -> set[str]:
    """Return the possible names of a student's submission, as `plain` writes them: turingalan1235, alanturing, 1235."""
    names = {plain(order) for order in _rotations(re.split(r"[\W_]+", name))} - {""}
    without_domains = [text.partition("@")[0] for text in ids]
    plain_ids = {plain(text) for text in (*ids, *without_domains)}
    final_numbers = re.findall(r"\d+$", "\n".join(ids), re.MULTILINE)  # 501 in "Participant 501"
    names_with_ids = {start + end for start, end in product(names, [*plain_ids, *final_numbers])}
    return (names | plain_ids | names_with_ids) - {""}


def _rotations(words: Sequence[str]) -> list[str]:
    """Return the words of a name without spaces, beginning once with each: alanturing and turingalan."""
    return ["".join([*words[first:], *words[:first]]) for first in range(len(words))]


def fits_damaged(listed: str, name: str) -> bool:
    """Return whether `name` may be a name in which a spreadsheet replaced the letters that it could not save with "?".

    For example, "?ukasz Kowalski" fits kowalskiłukasz. A name that has lost nearly all of its letters fits nothing.
    """
    if not _LOST_LETTER.search(listed) or len(plain(listed)) < 4:
        return False
    words = re.findall(rf"(?:[^\W_]|{_LOST_LETTER.pattern})+", unicodedata.normalize("NFC", listed.lower()))
    letters = "".join(re.findall(r"[^\W_]", unicodedata.normalize("NFC", name.lower())))
    patterns = [_LOST_LETTER.sub("[^a-z0-9]", order) for order in _rotations(words)]
    return any(re.fullmatch(pattern, letters) for pattern in patterns)


def resembles(listed: str, name: str) -> bool:
    """Return whether two names may be one person's: they share a word, or the listed one has lost letters."""
    words = [plain(word) for word in re.split(r"[\W_]+", listed)]
    if any(len(word) > 2 and word in plain(name) for word in words):
        return True
    return bool(_LOST_LETTER.search(listed)) and not name.isascii()


def file_name(student: str) -> str:
    """Return the name for a student's files, before their ending: the student's own, if it is free and allowed.

    Files travel, so Windows must allow the name, wherever we run.
    """
    is_free = student.casefold() != "index"  # index.html is the class page
    is_allowed = student == allowed_on_windows(student) and len(student.encode()) <= 200
    return student if is_free and is_allowed else _name_with_hash(student)


def folder_name(student: str) -> str:
    """Return the name for a student's folder. Windows allows no dot or space at its end."""
    return _name_with_hash(student) if student.endswith((".", " ")) else file_name(student)


def allowed_on_windows(beginning: str) -> str:
    """Return the beginning of a file's name without forbidden characters, and so that it names no device."""
    name = NOT_IN_NAMES_ON_WINDOWS.sub("-", beginning)
    return f"_{name}" if _DEVICE_ON_WINDOWS.match(name) else name


def _name_with_hash(student: str) -> str:
    digest = hashlib.sha256(student.encode()).hexdigest()[:8]
    return f"{allowed_on_windows(student[:40])}-{digest}"
