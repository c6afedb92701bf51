"""What a student builds on top of their Raft: the plain functions of lessons 06 and 07.

For each task, the function in the student's file runs, or the file borrows ours, or it is not written yet.

Each of these tasks has a `StackMilestone` in its lesson's `milestones.py`. A notebook plays it below a right answer and
below an empty draft, and so does `my_lab`. Its exercise needs only the decorator `checks_an_answer`. For example:

    def _pods_lead(stack: Stack, seed: int) -> tuple[Picture, bool]:
        elector = stack.function("elector", ours=our_elector)  # None if it is not written yet
        night = run_pods(stack.etcd(), elector, seed)
        return picture_of(night), night.has_a_leader

    MILESTONES = {"elector": StackMilestone("no pod works.", "Your pods elect a leader.", _pods_lead)}

A scene gets everything that has passed from `stack_up_to(None)`.
"""

from collections.abc import Callable, Sequence
from typing import Any, NamedTuple, cast

from raft_lab.course.own_raft import keeping
from raft_lab.course.own_raft.handlers import BORROWED
from raft_lab.course.own_raft.keeping import OwnFile
from raft_lab.course.own_raft.sections import OF_THE_STACK, Section, section_of
from raft_lab.course.own_raft.servers import Trial, latest_trial, varied
from raft_lab.course.own_raft.store import KVServer, loses_every_write, store_with
from raft_lab.course.own_raft.text import layout

type Function = Callable[..., Any]


class Stack(NamedTuple):
    """A student's Raft, and the functions that run on it.

    Attributes:
        file: the student's file.
        own: the student's functions that run, by the names of their tasks.
        borrowed: the names of the tasks for which our functions run.
        trials: the answers that run in place of sections of the Raft.
    """

    file: OwnFile
    own: dict[str, Function]
    borrowed: tuple[str, ...]
    trials: tuple[Trial, ...] = ()

    def function(self, task: str, ours: Function) -> Function | None:
        """Return the student's function for a task, or `ours` if that is borrowed, or None if it is not written yet."""
        return ours if task in self.borrowed else self.own.get(task)

    def etcd(self, borrowed: Sequence[Section] = ()) -> type[KVServer]:
        """Return members that run the student's Raft and `change`. Until that is written, they store nothing.

        Args:
            borrowed: the sections of the Raft for which our answers run.
        """
        program = self.file.run()
        change = self.function("revisions", BORROWED) or loses_every_write
        if self.trials or borrowed or change is not program.defined("change"):
            return varied(store_with(change), program, self.trials, borrowed=borrowed)
        return KVServer if program.text == layout.blank() else cast("type[KVServer]", program.defined("MyEtcd"))


class StackMilestone(NamedTuple):
    """What works for the first time after a task of lessons 06 and 07.

    Attributes:
        before: what happens without the task's answer. It follows the words "So far,".
        after: what happens with it.
        play: gets a stack and a seed. It returns what to show, and whether the milestone is reached. A `Cluster` is
            shown in the workbench, and anything else as a notebook displays it.
    """

    before: str
    after: str
    play: Callable[[Stack, int], tuple[object, bool]]


def my_etcd() -> type[KVServer]:
    """Return `MyEtcd` from your file my_raft/my_raft.py: members of etcd, with your `change` on your Raft.

    It borrows our code for each task that you have not passed. See `my_shop`.

    Raises:
        RaftLabError: if the file has a mistake.

    Example:
        >>> from raft_lab import KV, Cluster, course
        >>> etcd = KV(Cluster(3, server=course.my_etcd()))
        >>> _ = etcd.put("seat14", "Ben")
        >>> etcd.get("seat14").kvs[0].value
        b'Ben'
    """
    return stack_up_to(None).etcd()


def stack_up_to(last: object) -> Stack:
    """Return the functions in the student's file. For the `last` exercise, the latest answer runs, if there is one."""
    file = keeping.own_file()
    program, last_section = file.run(), section_of(last)
    own, borrowed = {}, []
    for section in OF_THE_STACK:
        if program.is_own(section):
            own[section.task] = program.defined(section.names[0])
        elif section != last_section:
            borrowed.append(section.task)
        if section == last_section:
            if trial := latest_trial(last):
                own[section.task] = trial.answer
            break
    return Stack(file, own, tuple(borrowed))
