"""Choose the files that `--student NAME` means. A classmate's work must never be among them."""

from collections import Counter
from collections.abc import Collection, Mapping, Sequence
from itertools import product
from pathlib import Path
from typing import NamedTuple

from raft_lab.base.errors import RaftLabError
from raft_lab.tools.grading.classroom.finding import similar_students, students_meant
from raft_lab.tools.grading.classroom.roster import Roster
from raft_lab.tools.grading.submissions.downloads import Zipped
from raft_lab.tools.grading.submissions.folders import File, Folders
from raft_lab.tools.grading.submissions.forms import stem_of
from raft_lab.tools.grading.submissions.listing import is_single_file, visible
from raft_lab.tools.grading.submissions.names import is_person, students_named_in, time_of
from raft_lab.tools.grading.submissions.notebooks import read_notebooks
from raft_lab.tools.grading.submissions.program_files import original_path, read_programs

ME = "me"  # an autograder's name for its one student, whose files may have any names


class Chosen(NamedTuple):
    """A student's files, and whether they were picked from those of a class."""

    files: list[File]
    is_from_a_class: bool = False


def names_of_work(programs: Sequence[str], lessons: Collection[str]) -> Collection[str]:
    """Return the parts of a file name such as alice_raft.py that name the work, and not the student."""
    names = []
    for program in programs:
        names += [f"_{Path(program).stem}".lower(), program.lower()]
    return names or lessons


def files_of(
    student: str, root: Path, roster: Roster | None, programs: Sequence[str] = (), lessons: Collection[str] = ()
) -> Chosen:
    """Return all files in `root`, or only this student's if it has the work of a class.

    Raises:
        RaftLabError: `root` cannot be read, or has the work of several students, and it is unclear which is meant.
    """
    files, is_from_a_class = _choose(student, root, roster, programs, lessons)
    meant = students_meant(student, roster, [student])
    for file, program in product(files, programs):
        # The program may be called ben_raft.py, although `student` is Ben's full name or ID.
        prefix = file.name.removesuffix(f"_{program}")
        if prefix != file.name and students_meant(prefix, roster, [student]) == meant:
            files = [own._replace(name=str(original_path(own.name, prefix))) for own in files]
            break
    return Chosen(files, is_from_a_class)


def _choose(
    student: str, root: Path, roster: Roster | None, programs: Sequence[str], lessons: Collection[str]
) -> Chosen:
    paths = [((root.name,), root)] if is_single_file(root) else list(visible(root))
    everything = [
        File("/".join(parts), path, "" if student == ME else time_of([stem_of(name) for name in parts]))
        for parts, path in paths
        if parts[-1] and (path == root or not _is_link(path))
    ]
    is_from_a_platform = len(students_named_in({stem_of(name) for parts, _ in paths for name in parts})) > 1
    is_called_own = student == ME or bool(_filed_names(student, [stem_of(root.absolute().name)], roster))
    if is_single_file(root) or (is_called_own and not is_from_a_platform):
        return Chosen(everything)
    try:
        by_name = Folders(root, names_of_work(programs, lessons), roster).students
    except RaftLabError:  # nothing in it names a student
        return Chosen(everything)

    own = _filed_names(student, by_name, roster)
    others = [name for name in by_name if name not in own and is_person(name)]
    has_listed_classmate = roster is not None and any(roster.owners(name) for name in others)
    if is_from_a_platform or has_listed_classmate or (others and _several_have_the_same_work(by_name, programs)):
        if own:
            return Chosen([file for name in own for file in by_name[name]], is_from_a_class=True)
        if not (is_called_own and root.is_dir()):  # a student's own folder may have such names by chance
            raise _not_among(student, by_name, root)
    elif others and (own or (len(others) > 1 and similar_students(student, None, others))):
        raise RaftLabError(
            f"{root} seems to contain the work of several students. Give the path of {student}'s own folder or file "
            f"instead. If all of it is one student's work, rename it to {student}"
        )
    return Chosen(everything)


def _filed_names(asked: str, filed_names: Collection[str], roster: Roster | None) -> list[str]:
    """Return the names in a download, such as turingalan_1235, of the one student whom an instructor means."""
    roster = roster.among(filed_names) if roster else None
    students = students_meant(asked, roster, filed_names)
    if len(students) != 1:
        return []
    return [name for name in filed_names if name in students or (roster and students[0] in roster.owners(name))]


def _several_have_the_same_work(by_name: Mapping[str, Sequence[File]], programs: Sequence[str]) -> bool:
    """Return whether the program, or the same cell of a lesson, is there under the names of two people."""
    owners: Counter[str] = Counter()
    for name in filter(is_person, by_name):
        if programs:
            owners["the program"] += any(file.files for file in read_programs(name, by_name[name], programs))
        else:
            cells = [cell for notebook in read_notebooks(by_name[name]) for cell in notebook.cells]
            owners.update({cell_name for cell in cells for cell_name in cell.names})
            owners.update({file.name for file in by_name[name] if file.name.endswith(".ipynb")})
        if max(owners.values(), default=0) > 1:
            return True
    return False


def _not_among(student: str, names: Collection[str], root: Path) -> RaftLabError:
    if len(names) == 1:
        return RaftLabError(f"{root} contains the work of {min(names)}, not of {student}. Leave out --student")
    if similar := similar_students(student, None, names):
        advice = f"Did you mean {' or '.join(similar)}?"
    else:
        advice = f"Choose a name such as {min(names)!r}, or leave out --student to grade everyone."
    return RaftLabError(
        f"{root} contains the work of {len(names)} students, and {student!r} is not exactly one of them. {advice} "
        "If all of it is one student's work, put it into a folder with that student's name"
    )


def _is_link(path: Path | Zipped) -> bool:
    """Return whether this is a symbolic link, which may lead to another student's work."""
    return isinstance(path, Path) and path.is_symlink()
