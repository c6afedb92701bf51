"""The tasks from which a student's program grows. Each has a section in the file, under a heading."""

from typing import NamedTuple

from raft_lab.course.lessons.declaration import task_of


class Section(NamedTuple):
    """A task's place in the file.

    Attributes:
        task: the task's name.
        heading: its lesson's number, and a title. Students' files have these words, so they must not change.
        exercise: the name under which `raft_lab.course` offers the task.
        names: the methods that it asks for, or its one function.
        helpers: our methods that only our own answer calls. The student may give these names another meaning.
        is_extra: whether the course is complete without it. The file gets its section only when it passes.
    """

    task: str
    heading: str
    exercise: str
    names: tuple[str, ...]
    helpers: tuple[str, ...] = ()
    is_extra: bool = False

    @property
    def lesson(self) -> str:
        """Its lesson's number, with two digits."""
        return self.heading[:2]

    @property
    def title(self) -> str:
        """Its heading without that number."""
        return self.heading[3:]

    @property
    def is_in_class(self) -> bool:
        """Whether it has methods of `MyRaft`, and not a function."""
        return self.lesson <= "05"


SECTIONS = (
    Section("start-election", "01 Start an election", "START_ELECTION", ("on_election_timeout",), ("campaign",)),
    Section("higher-term", "01 Move to a higher term", "HIGHER_TERM", ("observe_term",), ("steps_down",)),
    Section("request-vote", "01 Answer a RequestVote", "REQUEST_VOTE", ("on_request_vote",), ("may_vote_for",)),
    Section("tally", "01 Count the votes", "TALLY", ("on_request_vote_reply",), ("tally",)),
    Section("heartbeats", "01 Keep the leader", "HEARTBEATS", ("replicate", "follow")),
    Section("up-to-date", "01 Whose log is up-to-date", "LOG_IS_UP_TO_DATE", ("log_is_up_to_date",)),
    Section(
        "send-entries",
        "02 Take an order, and send it",
        "SEND_ENTRIES",
        ("on_client_request", "send_append_entries"),
        ("replicate_new_entry", "_entries_message"),
    ),
    Section(
        "append-entries",
        "02 Handle an AppendEntries",
        "APPEND_ENTRIES",
        ("on_append_entries",),
        ("store_entries", "log_matches", "conflicts", "known_match"),
    ),
    Section(
        "append-reply",
        "02 Handle a follower's reply",
        "APPEND_REPLY",
        ("on_append_entries_reply",),
        ("note_match", "hear"),
    ),
    Section(
        "commit-rule", "02 What a leader commits", "ADVANCE_COMMIT_INDEX", ("advance_commit_index",), ("may_commit",)
    ),
    Section("back-up", "02 Go back by whole terms", "BACK_UP", ("refuse_entries",), is_extra=True),
    Section("persist", "03 What must be on disk", "PERSIST", ("persist",)),
    Section("compact", "03 Take a snapshot", "COMPACT", ("on_compact",)),
    Section(
        "install-snapshot",
        "03 Handle an InstallSnapshot",
        "INSTALL_SNAPSHOT",
        ("on_install_snapshot",),
        ("keeps_tail",),
    ),
    Section("has-quorum", "04 What a quorum is", "HAS_QUORUM", ("has_quorum",)),
    Section("leave-joint", "04 Leave the joint configuration", "LEAVE_JOINT", ("after_commit",)),
    Section(
        "answer-reads",
        "05 When a read may be answered",
        "ANSWER_READS",
        ("answer_reads",),
        ("is_confirmed", "may_take_read_index"),
    ),
    Section(
        "sessions", "05 A repeated command happens once", "APPLY_IN_SESSION", ("apply_in_session",), ("was_applied",)
    ),
    Section("revisions", "06 What a transaction makes of revisions", "CHANGE", ("change",)),
    Section("increment", "06 A counter that loses no count", "INCREMENT", ("increment",)),
    Section("may-take-over", "07 When an elector may take over", "MAY_TAKE_OVER", ("may_take_over",)),
    Section("elector", "07 The elector's loop", "ELECTOR", ("elector",)),
    Section("may-write", "07 Keep out who was replaced", "MAY_WRITE", ("may_write",)),
)
"""In the order of the course, which is that of the file. Lesson 01 needs them without importing the later lessons."""

BY_TASK = {section.task: section for section in SECTIONS}
OF_THE_RAFT = tuple(section for section in SECTIONS if section.is_in_class and not section.is_extra)
OF_THE_STACK = tuple(section for section in SECTIONS if not section.is_in_class)
HANDLERS = tuple(name for section in OF_THE_RAFT for name in section.names)
"""The methods that a student's class must name. It writes each of them, or borrows it in a line of its own."""


def section_of(exercise: object) -> Section | None:
    """Return the section of an exercise, or None if its answer is no part of the program."""
    task = task_of(exercise)
    return BY_TASK.get(task.name) if task and task.is_ours else None


def offer_to_borrow(section: Section) -> str:
    """Return a sentence that says how to go on with our answer to a task."""
    return f"To go on with our answer to “{section.title}”, run `course.borrow(course.{section.exercise})`."
