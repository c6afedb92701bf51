"""The ticket printer of the strips. Unlike the pods' usual resource, it is outside etcd, so its fence can be wrong."""

from typing import NamedTuple

from raft_lab.course.clauses.script import SEAT


class PrintJob(NamedTuple):
    """A ticket that a pod sends to the printer."""

    pod: str
    token: int
    seat: int
    customer: str


class Printer:
    """Prints every ticket that it gets. The seats before seat 14 are already sold.

    Attributes:
        printed: the tickets so far.
        highest_token: the highest token that it knows. Without a fence, that stays 0.
    """

    def __init__(self) -> None:
        self.printed: list[PrintJob] = []
        self.highest_token = 0

    def next_seat(self, token: int = 0) -> int:
        """Return the first seat that is free. A fence notes the token."""
        self.admits(token)
        return max((job.seat + 1 for job in self.printed), default=SEAT)

    def admits(self, _token: int, /) -> bool:
        """Return whether a pod with this token may print."""
        return True

    def receive(self, job: PrintJob) -> None:
        """Take a job that will be printed later."""

    def print(self, job: PrintJob) -> None:
        """Check a job and print it, in one step."""
        if self.admits(job.token):
            self.printed.append(job)

    def restart(self) -> None:
        """Lose everything that is not on disk."""
