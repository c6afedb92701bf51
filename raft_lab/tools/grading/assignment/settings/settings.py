"""What an instructor has decided about an assignment. assignment.toml and the options of `assign` fill these in."""

from datetime import datetime, tzinfo
from pathlib import Path
from typing import Literal

from raft_lab import __version__
from raft_lab.base.errors import RaftLabError
from raft_lab.base.values import FrozenMap, Value
from raft_lab.tools.grading.grader import known_names
from raft_lab.tools.grading.own.loading import course_of
from raft_lab.tools.grading.quiz.marking import QUIZ
from raft_lab.tools.grading.register import ADDED_IN_2_1, FIRST_PARTS, LEVEL_OF, SHIFTS, Course, with_todays_drafts
from raft_lab.tools.grading.written.questions import POINTS as WRITTEN_POINTS

SETTINGS_FILE = "assignment.toml"
CLASS_LIST = "class.csv"
THIS_VERSION = ".".join(__version__.split(".")[:2])
"""The part of raft_lab's version that an assignment depends on, such as 1.2."""
VERSIONS_WITH_THESE_TASKS = ("1.1", "1.2", "1.3", "1.4", "1.5", "1.6", "1.7", "1.8", "1.9", "2.0", "2.1", THIS_VERSION)
"""An assignment from any of these opens unchanged, because its tasks still exist, and have the same points."""

_DEFAULT_LEVELS = (1, 2, 3, 4)


class Late(Value):
    """How files count that came after the deadline.

    Attributes:
        grace_minutes: a file that is at most this late counts as on time.
        percent_per_day: how much of the earned points is taken off for each day that has begun.
        last_day: a file that is more days late does not count. None means that there is no such day.
        if_time_unknown: how many days late a file counts as, if Canvas has only marked it as LATE. With None,
            such a grade waits.
    """

    grace_minutes: int = 0
    percent_per_day: float = 0
    last_day: int | None = None
    if_time_unknown: int | None = None


class Correction(Value):
    """Points that the instructor gives for one task, instead of the grader's.

    Attributes:
        student: a name, an ID or an email address.
        task: the task's name.
        points: the final points. Neither a weight nor a penalty changes them.
        reason: what the student reads on their page.
        answers: short hashes of the student's answers at the time of the correction, or '' if they are not known.
    """

    student: str
    task: str
    points: float
    reason: str = ""
    answers: str = ""


class Settings(Value):
    """All that decides the grades of an assignment, besides the class list and the students' files.

    Attributes:
        title: names the assignment on its pages, and its column in Canvas.
        lessons: the numbers or names of the lessons that count.
        part: 1 or 2 if only that part of each lesson is assigned, and otherwise 0. In part 1, the shifts count.
        exercises: single tasks that count. If it has some tasks of one of the `lessons`, only those count.
            A challenge or an extra task counts only if it is named here, and adds to its lesson's other tasks.
        extra_tasks: whether extra tasks count like their lessons' other tasks. Settings from version 1 lack this
            key, and keep these tasks. `assign` turns it off.
        tasks_added_in_2_1: whether those tasks count like their lessons' other tasks. Older settings lack this key,
            and keep their maximum. `assign` turns it on in a new assignment.
        handed_out: the shifts and tasks that `assign` has found in the students' notebooks. No other can count.
            Settings from before version 2.1 lack this key.
        places: for each own task that stands in one of our lessons, the name of that lesson.
        version: the version of raft_lab that the assignment was made with, such as 1.2.
        seed: chooses the random cases of the checks. 0 is the public seed, which students' notebooks use.
        deadline: the last minute that is on time, with its time zone.
        class_list: the path of the class list, relative to the assignment's folder, or ''.
        counts: which of a student's answers to a task counts.
        group_work: whether everyone in a group on the class list gets the group's answers.
        own_tasks: the path of the instructor's file of tasks, relative to the assignment's folder, or ''.
        program: if students hand in programs, the file to run. Of several names, the first that is there counts.
        levels: the levels at which programs are graded. Without any, these are 1 to 4.
        partial_credit: whether a program earns some points at a level that it fails.
        quiz: whether this is a quiz with personal puzzles. Its secret is in the assignment's folder.
        stamps: the stamps of the notebooks that count. `assign` puts the first into those that it hands out.
        unknown_times_are_on_time: whether a file whose time is in doubt counts as early as it can be, without waiting.
        release_answers: whether the feedback explains the mistakes even if students may still hand in.
        show_solutions: whether the feedback shows our answers although no last deadline is known.
        import_anyway: the doubts in spite of which the instructor imports our grades.
        leave_out: the doubts because of which the platform keeps what it has.
        written: the questions that students answer in words, by name. Their points are in written.csv.
        points: other weights, by task. 0 leaves a task out.
        late: how late files count. None means that they do not count.
        extensions: later deadlines with their time zones, by a student's name, ID or email address.
        times: when hand-ins came, by their ids. The student's name before an id is only there to be read.
        corrections: the points that the instructor has changed.
    """

    title: str = ""
    lessons: tuple[str, ...] = ()
    part: int = 0
    exercises: tuple[str, ...] = ()
    extra_tasks: bool = True
    tasks_added_in_2_1: bool = False
    handed_out: tuple[str, ...] = ()
    places: FrozenMap[str, str] = FrozenMap()
    version: str = THIS_VERSION
    seed: int = 0
    deadline: datetime | None = None
    class_list: str = ""
    counts: Literal["best", "latest"] = "best"
    group_work: bool = False
    own_tasks: str = ""
    program: tuple[str, ...] = ()
    levels: tuple[int, ...] = ()
    partial_credit: bool = False
    quiz: bool = False
    stamps: tuple[str, ...] = ()
    unknown_times_are_on_time: bool = False
    release_answers: bool = False
    show_solutions: bool = False
    import_anyway: tuple[str, ...] = ()
    leave_out: tuple[str, ...] = ()
    written: FrozenMap[str, str] = FrozenMap()
    points: FrozenMap[str, float] = FrozenMap()
    late: Late | None = None
    extensions: FrozenMap[str, datetime] = FrozenMap()
    times: FrozenMap[str, datetime] = FrozenMap()
    corrections: tuple[Correction, ...] = ()

    @property
    def zone(self) -> tzinfo | None:
        """The time zone of the deadline. It also applies to each other time that names no zone."""
        return self.deadline.tzinfo if self.deadline else None

    @property
    def names_no_tasks(self) -> bool:
        """Whether this is an assignment of notebooks that names neither lessons nor exercises."""
        return not (self.lessons or self.exercises or self.quiz or self.program)

    def course(self, folder: Path) -> Course:
        """Return the course that has the assignment's tasks. This runs the instructor's file of tasks in `folder`."""
        if self.quiz:
            return QUIZ
        course = course_of(folder / self.own_tasks if self.own_tasks else None)
        if self.tasks_added_in_2_1:  # these tasks came with today's drafts
            course = with_todays_drafts(course)
        return course.with_places(self.places)

    def assigned(self, course: Course) -> tuple[str, ...]:
        """Return the names of the assignment's tasks in the course's order, including those whose weight is 0.

        The written questions come last.

        Raises:
            RaftLabError: a lesson, a task or a level is unknown, or they do not fit together.
        """
        chosen = self.chosen(course)
        return (*(name for name in chosen if name in (self.handed_out or chosen)), *self.written)

    def chosen(self, course: Course) -> tuple[str, ...]:
        """Return the tasks that the lessons, the part and the exercises stand for, whether or not students get them."""
        if self.quiz:
            return tuple(course.points)
        if self.program:
            return known_names(self._level_names(), course)
        if self.levels:
            raise RaftLabError("--levels is for programs: name the file to run, as in --program raft.py")
        if self.partial_credit:
            raise RaftLabError("--partial-credit is for programs: name the file to run, as in --program raft.py")
        usual = set(course.default_tasks)
        if self.extra_tasks:
            usual |= set(course.extra_tasks)
        if not self.tasks_added_in_2_1:
            usual -= ADDED_IN_2_1
        if self.part:
            self._refuse_other_parts(course)
            usual = {name for name in (*usual, *SHIFTS) if course.is_in_part(name, self.part)}
        if not self.lessons:
            return known_names(self.exercises or usual, course)
        names = list(self.exercises)
        for lesson in course.chosen(self.lessons):
            of_lesson = [name for name in usual if course.lesson_of(name) == lesson]
            of_lesson += [task.name for task in course.tasks_of(lesson) if task.is_capstone]
            if set(self.exercises).isdisjoint(of_lesson):  # otherwise, `exercises` has chosen among them
                names += of_lesson
        return known_names(names, course)

    def _refuse_other_parts(self, course: Course) -> None:
        for lesson in course.chosen(self.lessons) if self.lessons else ():
            if lesson not in FIRST_PARTS and lesson not in course.handouts:
                raise RaftLabError(f"{lesson} has no parts, so it needs an assignment of its own")
        for name in self.exercises:
            if name in course.points and not course.is_in_part(name, self.part):
                raise RaftLabError(f"{name} is not in part {self.part} of a lesson")

    def max_points(self, course: Course) -> dict[str, float]:
        """Return what each task that counts is worth, in the course's order."""
        usual = course.points | dict.fromkeys(self.written, WRITTEN_POINTS)
        return {
            name: self.points.get(name, usual[name]) for name in self.assigned(course) if self.points.get(name) != 0
        }

    def _level_names(self) -> list[str]:
        has_folder_in_name = any("/" in name for name in self.program)
        if self.exercises or self.lessons or has_folder_in_name:
            raise RaftLabError("--program takes a file's name without folders, and --levels instead of exercises")
        return [f"level-{number}" for number in self.levels or _DEFAULT_LEVELS]


def free_name_for_class_list(file: Path, folder: Path) -> str:
    """Return a name under which a class list can be copied into an assignment without replacing another file."""
    name = CLASS_LIST
    number = 1
    while (folder / name).exists() and (folder / name).read_bytes() != file.read_bytes():
        number += 1
        name = f"class-{number}.csv"
    return name


def level_numbers(text: str | None) -> tuple[int, ...]:
    """Read the value of --levels, which may be missing.

    Raises:
        RaftLabError: one of the words between its commas is not the number of a level.
    """
    numbers = [word.strip() for word in text.split(",")] if text else []
    if any(f"level-{number}" not in LEVEL_OF for number in numbers):
        raise RaftLabError(f"--levels takes numbers from 1 to {len(LEVEL_OF)}, such as 1,2,3")
    return tuple(map(int, numbers))
