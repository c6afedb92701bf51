"""Find out which student each file belongs to, however an instructor or a learning platform arranged the folders."""

import re
from collections import defaultdict
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import NamedTuple

from raft_lab.base.errors import RaftLabError
from raft_lab.base.files import Unreadable
from raft_lab.course.lessons.declaration import OWN_MODULES
from raft_lab.tools.grading.classroom.roster import Roster
from raft_lab.tools.grading.register import OURS
from raft_lab.tools.grading.submissions.downloads import Zipped
from raft_lab.tools.grading.submissions.forms import MADE_BY_ASSIGN, READ, stem_of
from raft_lab.tools.grading.submissions.listing import Parts, files_of_a_class
from raft_lab.tools.grading.submissions.names import (
    is_from_blackboard,
    is_person,
    numbered_by_hand,
    student_of,
    time_of,
)

_MAX_COPIES = 4  # one student may have the same lesson under several names, such as "ada", "ada final" and "old"
_LARGEST_MODULE_BYTES = 2**20
_NO_NAME = ""  # the student of a file or folder whose name does not suggest a person
_ROOT: Parts = ()  # the outermost folder, which is always that of a class
_NAMES_NOBODY = (
    "{} does not name a student: put each student's notebooks into a separate folder, or rename it like "
    "alice_01-leader-election.ipynb; to grade the folder of one student, use --student NAME"
)


class File(NamedTuple):
    """A file that a student handed in.

    Attributes:
        name: its path within the submission.
        path: where it can be read.
        time: when it came, as `time_of` returns it.
        is_for_old_assignment: whether its assignment is from a version that guessed the encodings of files.
    """

    name: str
    path: Path | Zipped
    time: str = ""
    is_for_old_assignment: bool = False


class _Guess(NamedTuple):
    """The student after whom a file or folder may be named. It is certain if a platform or the class list says so."""

    student: str
    is_certain: bool


@dataclass
class _Contents:
    """The names directly inside one folder, which tell whether it belongs to one student or to several.

    Attributes:
        certain: the students after whom files or folders are certainly named.
        has_certain_folder: whether one of these is a folder.
        by_lesson: for each lesson, the possible students who have it. They include `_NO_NAME` for other names.
    """

    certain: set[str] = field(default_factory=set)
    has_certain_folder: bool = False
    by_lesson: defaultdict[str, set[str]] = field(default_factory=lambda: defaultdict(set))

    def are_of_a_class(self) -> bool:
        """Return whether these are the works of several students."""
        # One folder is enough. One file is not: a student may have a file that is named after someone else.
        if self.has_certain_folder or len(self.certain) > 1:
            return True
        for owners in self._sharing_a_lesson():
            are_all_people = _NO_NAME not in owners  # a name such as "old" suggests one student's copies
            if are_all_people or len(owners) > _MAX_COPIES:
                return True
        return False

    def are_unclear(self) -> bool:
        """Return whether several names may be those of students, although none of them is certain."""
        if self.certain:
            return False
        everyone = set[str]().union(*self.by_lesson.values())
        has_only_names_of_people = len(everyone) > 1 and _NO_NAME not in everyone
        return has_only_names_of_people or bool(self._sharing_a_lesson())

    def _sharing_a_lesson(self) -> list[set[str]]:
        """Return the owners of each lesson that is there under the names of several people."""
        return [owners for owners in self.by_lesson.values() if len(owners - {_NO_NAME}) > 1]


class Folders:
    """The files of each student.

    A student's folder is the first one on the way to a file that may be named after a person. But if a platform or the
    class list knows names in it, or if several of them have the same lesson, it is a course or a section of students.

    Args:
        root: a folder or zip file with the work of a class.
        lessons: the names of the work, which are not part of a student's name. By default, those of all lessons.
        roster: the class list, which helps to recognize names.

    Attributes:
        students: the files of each student.
        others: the files and folders that belong to no student, each with advice on how to change that, or ''.
        unclear: names that may belong to one student or to several.

    Raises:
        RaftLabError: `root` cannot be read, or nothing in it names a student.
    """

    def __init__(self, root: Path, lessons: Collection[str] = (), roster: Roster | None = None) -> None:
        self.students: defaultdict[str, list[File]] = defaultdict(list)
        self.others: dict[str, str] = {}
        self._lessons = sorted(lessons or OURS.lessons, key=len, reverse=True)  # week-10 is not week-1
        self._modules = {f"{OWN_MODULES}{lesson.replace('-', '_')}.py" for lesson in self._lessons}
        self._roster = roster
        # `functools.cache` would make a cycle that keeps the zip file open, and Windows cannot move an open file.
        self._guesses: dict[str, _Guess] = {}
        # The folders in which each student's name occurs. A name in several folders may be that of several students,
        # unless it is certain. So all occurrences of a certain name count as one, which is None.
        self._found_in: defaultdict[str, set[Parts | None]] = defaultdict(set)

        files = files_of_a_class(root)
        self._modules |= {parts[-1] for parts, path in files.items() if self._is_module_like_a_student(parts, path)}
        doubtful_folders = self._doubtful_folders(files)
        class_folders = {folder for folder, contents in doubtful_folders.items() if contents.are_of_a_class()}
        class_folders.add(_ROOT)
        for parts, path in files.items():
            self._add(parts, path, depth=self._depth_of_student(parts, class_folders))
        if not self.students:
            advice = [text for text in self.others.values() if text]
            nothing = f"there is nothing to grade: {root} contains neither folders nor notebooks"
            raise RaftLabError(advice[0] if advice else nothing)
        self.unclear = self._unclear_names(doubtful_folders)
        self._remove_blackboards_titles()

    def doubts(self) -> Iterator[str]:
        """Yield a remark if it is unclear how many students some names stand for."""
        if self.unclear:
            some = ", ".join(sorted(self.unclear)[:9])
            yield f"Names that may belong to one student or to several: {some}. To decide it, add --roster CLASS.csv."

    def _guess(self, name: str) -> _Guess:
        if name not in self._guesses:
            self._guesses[name] = self._guess_student(name)
        return self._guesses[name]

    def _guess_student(self, name: str) -> _Guess:
        """Return the student after whom a file or folder may be named."""
        if name in self._modules:  # students may hand back a module that came with an instructor's lesson
            return _Guess(_NO_NAME, is_certain=False)
        stem = stem_of(name)
        by_platform = student_of(stem, lessons=())  # differs from the stem only if a platform has made the name
        if by_platform != stem or self._is_listed(stem):
            return _Guess(by_platform, is_certain=True)
        numbered = numbered_by_hand(stem)
        if numbered and self._is_listed(numbered):
            return _Guess(numbered, is_certain=True)
        student = student_of(stem, self._lessons)
        return _Guess(student if is_person(student) else _NO_NAME, is_certain=False)

    def _is_module_like_a_student(self, parts: Parts, path: Path | Zipped) -> bool:
        """Return whether a file such as week_labs.py came with the lesson "week", and is not the work of a Ms Labs."""
        name = parts[-1]
        may_name_a_student = len(parts) == 1 or self._lesson_in(name.casefold())
        if not (name.endswith(".py") and may_name_a_student) or self._guess_student(name).is_certain:
            return False
        try:
            size = path.size if isinstance(path, Zipped) else path.stat().st_size  # a pipe has the size 0
            return 0 < size <= _LARGEST_MODULE_BYTES and path.read_bytes().startswith(MADE_BY_ASSIGN.encode())
        except (OSError, Unreadable):
            return False

    def _is_listed(self, name: str) -> bool:
        return self._roster is not None and bool(self._roster.students_called(name))

    def _doubtful_folders(self, files: Collection[Parts]) -> dict[Parts, _Contents]:
        """Return the folders below the root whose names do not prove that they belong to one student."""
        return {
            folder: contents
            for folder, contents in self._contents_of_folders(files).items()
            if folder != _ROOT and not self._guess(folder[-1]).is_certain
        }

    def _unclear_names(self, doubtful_folders: dict[Parts, _Contents]) -> set[str]:
        """Return the names that occur in several folders, and those of folders that may have several students' work."""
        names = {student for student, folders in self._found_in.items() if len(folders) > 1}
        for folder, contents in doubtful_folders.items():
            may_be_a_person = self._guess(folder[-1]).student != _NO_NAME
            if may_be_a_person and contents.are_unclear():
                names.add(folder[-1])
        return names

    def _contents_of_folders(self, files: Collection[Parts]) -> dict[Parts, _Contents]:
        """Return what the names directly inside each folder suggest."""
        folders: defaultdict[Parts, _Contents] = defaultdict(_Contents)
        for parts in files:
            lesson = "" if parts[-1] in self._modules else self._lesson_in(parts[-1].casefold())
            for depth, name in enumerate(parts):
                contents = folders[parts[:depth]]
                guess = self._guess(name)
                if guess.is_certain:
                    contents.certain.add(guess.student)
                    is_folder = depth < len(parts) - 1
                    contents.has_certain_folder |= is_folder
                if lesson:
                    contents.by_lesson[lesson].add(guess.student)
        return folders

    def _lesson_in(self, file_name: str) -> str:
        """Return the lesson that is a part of a file's name, else the whole name of a notebook or archive, else ''."""
        lesson = next((lesson for lesson in self._lessons if lesson in file_name), None)
        # The names of the work may include a program's whole name, such as raft.py. That alone is no lesson.
        if lesson is not None and lesson != file_name:
            return lesson
        return file_name if file_name.endswith((".ipynb", ".zip")) else ""

    def _depth_of_student(self, parts: Parts, class_folders: Collection[Parts]) -> int:
        """Return which part of a path names the student. It is below the innermost folder of a class.

        Prefer a folder with a person's name, then a numbered folder, then a file with a person's name. If there is
        none of these, take the first part below the class's folder.
        """
        below_class = max(depth for depth in range(len(parts)) if parts[:depth] in class_folders)
        file_depth = len(parts) - 1
        folder_depths = range(below_class, file_depth)
        for depth in folder_depths:
            if self._guess(parts[depth]).student:
                return depth
        for depth in folder_depths:
            if re.fullmatch(r"\d+|\w", parts[depth]):  # a number or a single letter
                return depth
        return file_depth if self._guess(parts[file_depth]).student else below_class

    def _add(self, parts: Parts, path: Path | Zipped, depth: int) -> None:
        """File a path under the student after whom its part number `depth` is named."""
        name = parts[depth]
        inner = parts[depth + 1 :]
        student = student_of(stem_of(name), self._lessons)
        is_folder = bool(inner)
        is_only_a_lesson = name.casefold() in self._lessons
        if not student and is_folder and not is_only_a_lesson:
            student = name  # a folder such as "07-kubernetes (2)" is still someone's
        if not student:
            self.others["/".join(parts[: depth + 1])] = _NAMES_NOBODY.format(name)
            return
        if not is_folder and (name in self._modules or _is_no_homework(name, student)):
            self.others["/".join(parts)] = ""
            return

        files = self.students[student]  # a student with an empty folder is listed, too
        is_empty_folder = parts[-1] == ""
        if not is_empty_folder:
            time = time_of([stem_of(part) for part in parts[depth:]])
            files.append(File("/".join(inner) or name, path, time))
        self._found_in[student].add(None if self._guess(name).is_certain else parts[:depth])

    def _remove_blackboards_titles(self) -> None:
        """Remove the rest of the assignment's title from usernames: Leader_Election_ada_attempt_… is ada's."""
        by_first_word = defaultdict(list)
        for student, files in self.students.items():
            if "_" in student and any(is_from_blackboard(file.name) for file in files):
                by_first_word[student.partition("_")[0]].append(student)
        for students in by_first_word.values():
            usernames = self._without_title(students)
            works = [self.students.pop(student) for student in students]
            for username, files in zip(usernames, works, strict=True):
                self.students[username] += files

    def _without_title(self, names: Sequence[str]) -> list[str]:
        """Return the usernames at the ends of names that begin with the same title.

        Both titles and usernames may contain underscores, so one name cannot tell where the title ends. It ends where
        the class list knows most students, or else after the words with which all names begin.
        """
        split_names = [name.split("_") for name in names]

        def usernames_after(title_length: int) -> list[str]:
            return ["_".join(words[title_length:]) for words in split_names]

        def count_listed(title_length: int) -> int:
            return sum(map(self._is_listed, usernames_after(title_length)))

        shared_length = _count_shared_words(split_names)
        best_length = max(range(shared_length + 1), key=count_listed)  # from no title up to all shared words
        if count_listed(best_length) > 0:
            return usernames_after(best_length)
        if len(names) == 1:  # there is no other name to compare it with
            return list(names)
        return usernames_after(shared_length)


def _is_no_homework(file_name: str, student: str) -> bool:
    """Return whether a file outside of all students' folders is a platform's list or the instructor's own document."""
    if file_name.lower() == "index.html":
        return True
    names_no_platform_or_lesson = student == stem_of(file_name)  # `student_of` has found nothing to remove
    return names_no_platform_or_lesson and not READ.search(file_name)


def _count_shared_words(names: Sequence[Sequence[str]]) -> int:
    """Return with how many equal words all names begin. The last word of a name does not count."""
    count = 0
    while all(count < len(words) - 1 and words[count] == names[0][count] for words in names):
        count += 1
    return count
