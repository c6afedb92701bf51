"""Find out which student each file belongs to, however an instructor or a learning platform arranged the folders."""

import re
from collections import defaultdict
from collections.abc import Collection, Iterator
from functools import cache
from itertools import product
from pathlib import Path
from unicodedata import normalize

from raft_lab.base.errors import RaftLabError
from raft_lab.grading.downloads import Zipped, entries
from raft_lab.grading.forms import READ, stem_of
from raft_lab.grading.names import is_from_blackboard, is_person, numbered_by_hand, student_of, time_of
from raft_lab.grading.register import GRADED
from raft_lab.grading.roster import Roster

File = tuple[str, Path | Zipped, str]  # its path within the submission, where it is, and when it came; see `time_of`
Parts = tuple[str, ...]  # the names of the folders on the way to a file, and its own, which is '' in an empty folder
_NOBODY = (
    "{} does not name a student: put each student's notebooks into a separate folder, or rename it like "
    "alice_01-leader-election.ipynb; to grade the folder of one student, use --student NAME"
)
_HIDDEN = re.compile(r"(^|/)(\.|__MACOSX)|^(__|reports(/|$)|[^/]*\.results(/|$))")
_SUBMITTER = re.compile(r"^  - :name: (.*)\n(?:    :sid:(.*)\n)?(?:    :email:(.*)\n)?", re.MULTILINE)


class Folders:
    """The files of each student.

    A student's folder is the first one on the way to a file that may be named after a person. But if a platform or the
    class list knows names in it, or if several of them have the same lesson, it is a course or a section of students.
    """

    def __init__(self, root: Path, lessons: Collection[str] = (), roster: Roster | None = None) -> None:
        self.students: defaultdict[str, list[File]] = defaultdict(list)
        self.others: dict[str, str] = {}  # files that belong to no student, with the reason, or ''
        self.unclear: set[str] = set()  # names that may belong to one student or to several
        self._lessons = lessons or {task.lesson for task in GRADED.values()}
        self._roster = roster
        self._who = cache(self._who_in)
        files = dict(sorted(visible(root), key=lambda file: file[0]))
        lists = [files.pop(parts) for parts in [*files] if parts[-1] == "submission_metadata.yml"]
        owners = {folder: names for path in lists for folder, names in _by_gradescope(path)}
        files = {one: files[parts] for parts in files for one in product(*(owners.get(part, [part]) for part in parts))}
        classes = {(), *self._classes(files)}
        homes = defaultdict(set)
        for parts, path in files.items():
            place = self._place(parts, classes)
            name, stem, inner = parts[place], stem_of(parts[place]), parts[place + 1 :]
            student = student_of(stem, self._lessons)
            if not student and inner and name.casefold() not in self._lessons:
                student = name
            is_other = not inner and (name.lower() == "index.html" or (student == stem and not READ.search(name)))
            if is_other or not student:  # a platform's list, or the instructor's own document
                self.others["/".join(parts[: place + 1])] = "" if student else _NOBODY.format(name)
                continue
            time = time_of([stem_of(part) for part in (name, *inner)])
            self.students[student] += [("/".join(inner) or name, path, time)] if parts[-1] else []
            homes[student].add("" if self._who(name)[1] else parts[:place])
        if not self.students:
            nothing = f"there is nothing to grade: {root} contains neither folders nor notebooks"
            raise RaftLabError(next(filter(None, self.others.values()), nothing))
        self.unclear |= {student for student, where in homes.items() if len(where) > 1}
        self._remove_blackboards_titles()

    def _remove_blackboards_titles(self) -> None:
        """Remove the rest of the assignment's title from usernames: Leader_Election_ada_attempt_… is ada's.

        Both titles and usernames may contain underscores, so one name cannot tell where the title ends. It ends where
        the class list knows most students, or else after the words with which all names begin.
        """
        by_title = defaultdict(list)
        for student, files in self.students.items():
            if "_" in student and any(is_from_blackboard(name) for name, _, _ in files):
                by_title[student.partition("_")[0]].append(student)
        for students in by_title.values():
            words = [student.split("_") for student in students]
            shared = 0
            while all(len(own) > shared + 1 and own[shared] == words[0][shared] for own in words):
                shared += 1
            choices = [["_".join(own[length:]) for own in words] for length in range(shared + 1)]
            usernames = max(choices, key=self._count_listed)
            if not self._count_listed(usernames) and len(students) > 1:
                usernames = choices[-1]
            work = [self.students.pop(student) for student in students]
            for username, files in zip(usernames, work, strict=True):
                self.students[username] += files

    def _count_listed(self, names: Collection[str]) -> int:
        """Return how many of these names are on the class list."""
        return sum(1 for name in names if self._roster and self._roster.students_called(name))

    def remarks(self) -> Iterator[str]:
        """Yield how many students there are, and what an instructor should check."""
        names = sorted(self.students)
        yield f"Students found: {len(names)} ({' to '.join(names[:: max(1, len(names) - 1)])})."
        if self.others:
            yield f"Skipped, because they are not homework or do not name a student: {', '.join(self.others)}."
        if self.unclear:
            some = ", ".join(sorted(self.unclear)[:9])
            yield f"Names that may belong to one student or to several: {some}. To decide it, add --roster CLASS.csv."

    def _who_in(self, name: str) -> tuple[str, bool]:
        """Return the student after whom a file or folder may be named, or '', and whether that is certain."""
        stem = stem_of(name)
        if student_of(stem, ()) != stem or (self._roster and self._roster.students_called(stem)):
            return student_of(stem, ()), True
        if (student := numbered_by_hand(stem)) and self._count_listed([student]):
            return student, True
        student = student_of(stem, self._lessons)
        return student if is_person(student) else "", False

    def _classes(self, files: Collection[Parts]) -> Iterator[Parts]:
        """Yield the folders that contain the work of several students."""
        people: defaultdict[Parts, defaultdict[str, set[str]]] = defaultdict(lambda: defaultdict(set))
        for parts in files:
            name = parts[-1].casefold()
            lesson = next((one for one in self._lessons if one in name), name)
            for at, (student, certain) in enumerate(map(self._who, parts)):
                if certain:  # a folder is enough, but a student may have a file with another name
                    people[parts[:at]][""] |= {student, *["others"] * (at < len(parts) - 1)}
                if lesson != name or name.endswith((".ipynb", ".zip")):
                    people[parts[:at]][lesson].add(student)
        for folder, who_has in people.items():
            student, certain = self._who(folder[-1]) if folder else ("", True)
            if not certain:
                everyone = set().union(*who_has.values())
                shared = [who for who in who_has.values() if len(who - {""}) > 1]
                if student and "" not in who_has and (shared or (len(everyone) > 1 and "" not in everyone)):
                    self.unclear.add(folder[-1])
                if any("" not in who or len(who) > 4 for who in shared):  # a student may have two or three copies
                    yield folder

    def _place(self, parts: Parts, classes: Collection[Parts]) -> int:
        """Return which part of a path names the student."""
        start = max(at for at in range(len(parts)) if parts[:at] in classes)
        people = [at for at in range(start, len(parts) - 1) if self._who(parts[at])[0]]
        numbers = [at for at in range(start, len(parts) - 1) if re.fullmatch(r"\d+|\w", parts[at])]
        return [*people, *numbers, *[len(parts) - 1] * bool(self._who(parts[-1])[0]), start][0]


def visible(root: Path) -> Iterator[tuple[Parts, Path | Zipped]]:
    """Yield all files and empty folders in a folder or zip file, without hidden ones and earlier grading's output."""
    if root.is_dir():
        return _visible_in_folder(root)
    if root.is_file() and root.suffix.lower() == ".zip":
        return _visible_in_zip(root)
    raise RaftLabError(
        f"{root} is not a folder or a zip file: choose the one with the students' work, and unpack other archives"
    )


def _visible_in_zip(root: Path) -> Iterator[tuple[Parts, Zipped]]:
    shown = [(parts, file) for parts, file in entries(root) if not _HIDDEN.search("/".join(parts))]
    with_content = {parts[:at] for parts, _ in shown for at in range(len(parts))}
    for parts, file in shown:
        names = tuple(normalize("NFC", name) for name in parts)
        if not file.is_dir():
            yield names, file
        elif parts not in with_content:
            yield (*names, ""), file


def _visible_in_folder(root: Path) -> Iterator[tuple[Parts, Path]]:
    for entry in sorted(root.iterdir()):
        for path in (entry, *(path for path in entry.rglob("*") if not path.is_symlink())):  # to another's work
            names = [name.encode(errors="backslashreplace").decode() for name in path.relative_to(root).parts]
            inner = (one for one in path.iterdir() if not one.is_symlink()) if path.is_dir() else ()
            if all(_HIDDEN.search(f"/{one.name}") for one in inner) and not _HIDDEN.search("/".join(names)):
                yield (*(normalize("NFC", name) for name in names), *[""] * path.is_dir()), path


def _by_gradescope(path: Path | Zipped) -> Iterator[tuple[str, list[str]]]:
    """Yield each folder of Gradescope's export, with names that tell its students and the time."""
    text = path.read_bytes().decode("utf-8", "replace").replace("\r\n", "\n")
    for folder, about in re.findall(r"^(\w+):\n((?:[ -].*\n?)+)", text, re.M):
        time = "".join(re.findall(r"^  :created_at: (.*)", about, re.M))
        people = ([value.strip("'\" ") for value in person] for person in _SUBMITTER.findall(about))
        yield folder, [f"{name}_{sid or email}_gradescope_{time}" for name, sid, email in people]
