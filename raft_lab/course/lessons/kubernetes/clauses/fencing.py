"""The clauses of "Fencing": a printer without a fence, and three ways to build one wrongly."""

from functools import partial

from raft_lab.course.clauses.script import PanelCaption
from raft_lab.course.lessons.kubernetes.clauses.pod_script import PodScript, pod_clause
from raft_lab.course.lessons.kubernetes.clauses.printer import Printer, PrintJob
from raft_lab.sim.switches.clause_text import Line, Part


class FencedPrinter(Printer):
    """Refuses a token that is lower than one that it has seen."""

    def admits(self, token: int, /) -> bool:
        self.highest_token = max(self.highest_token, token)
        return token == self.highest_token


class _WithTokens(PodScript):
    key = f"{PodScript.key} The number on a box is its pod’s token."
    shows_tokens = True
    shows_handovers = False


_fence_clause = partial(pod_clause, director=_WithTokens)


def _in_the_printer(struck: type[Printer]) -> Part:
    return Part(FencedPrinter, struck, "This clause lives in the printer.")


def _replace_a_frozen_leader(s: PodScript) -> None:
    s.electors.pause("pod-a", 60)
    s.await_work("pod-b").electors.run(3)


def _pod_b_sells(s: PodScript) -> None:
    _replace_a_frozen_leader(s)
    s.sell("Ben", "pod-b")
    s.moment(
        PanelCaption(
            "pod-b takes over, and sells to Ben.",
            f"pod-a has frozen. Its token is {s.token_of('pod-a')}, and pod-b’s is {s.token_of('pod-b')}.",
            fact=s.has_ticket("Ben"),
        )
    )


def _refusal(s: PodScript) -> str:
    return f"refuses {s.token_of('pod-a')}"


def _pod_a_wakes_up(s: PodScript, struck_reason: str) -> None:
    s.electors.resume("pod-a")
    s.sell("Cleo", "pod-a").run_to(s.time_s + 2).count_tickets(
        refusal=_refusal(s),
        whole=("pod-a wakes up, and is refused.", "The printer has seen a higher token."),
        struck=("pod-a wakes up, and sells to Cleo.", struck_reason),
    )


def _print_everything(s: PodScript) -> None:
    s.printer = s.variant()
    s.three_pods().moment(
        PanelCaption(
            "pod-a leads.", "Its next seat is 14. The printer has noted its token.", fact=s.printer.highest_token > 0
        ),
        PanelCaption(
            "pod-a leads.",
            "Its next seat is 14. The printer takes no notice of tokens.",
            fact=not s.printer.highest_token,
            notes={"printer": "ignores tokens"},
        ),
    )
    _pod_b_sells(s)
    _pod_a_wakes_up(s, "It goes on counting, and the printer prints whatever it gets.")


def _read_without_a_token(s: PodScript) -> None:
    s.printer = FencedPrinter()
    _replace_a_frozen_leader(s.three_pods())
    s.next_seats["pod-b"] = s.line(printer=s.printer, token=s.token_of("pod-b"))
    has_seen_it = s.printer.highest_token == s.token_of("pod-b")
    headline = "pod-b asks for the next free seat."
    s.moment(
        PanelCaption(
            headline,
            "It has replaced the frozen pod-a, and shows its token. The printer says “seat 14”.",
            fact=has_seen_it,
            notes={"printer": "read with token"},
        ),
        PanelCaption(
            headline,
            "It has replaced the frozen pod-a, but shows no token. The printer says “seat 14”.",
            fact=not has_seen_it,
            notes={"printer": "read without token"},
        ),
    )
    s.electors.resume("pod-a")
    s.sell("Cleo", "pod-a").run_to(s.time_s + 2)
    s.moment(
        PanelCaption(
            "pod-a wakes up, and is refused.", "The printer has seen a higher token.", fact=not s.has_ticket("Cleo")
        ),
        PanelCaption(
            "pod-a wakes up, and sells to Cleo.",
            "Its token is still the highest that the printer has seen.",
            fact=s.has_ticket("Cleo"),
        ),
    )
    s.sell("Ben", "pod-b").count_tickets(
        whole=("pod-b sells to Ben.", "Seat 14 is still free."),
        struck=("pod-b sells her seat to Ben.", "Its token is higher, but its “14” is out of date."),
    )


class ForgetsItsToken(FencedPrinter):
    """Keeps the highest token only in memory."""

    def restart(self) -> None:
        self.highest_token = 0


def _restart_the_printer(s: PodScript) -> None:
    s.printer = s.variant()
    _pod_b_sells(s.three_pods())
    s.printer.restart()
    s.moment(
        PanelCaption(
            "The printer restarts.",
            "It finds pod-b’s token on its disk.",
            fact=s.printer.highest_token == s.token_of("pod-b"),
            notes={"printer": "restarted"},
        ),
        PanelCaption(
            "The printer restarts.",
            "pod-b’s token was only in its memory.",
            fact=not s.printer.highest_token,
            notes={"printer": "forgot it"},
        ),
    )
    _pod_a_wakes_up(s, "The printer knows no higher token, so it accepts the old one again.")


class ChecksFirstAndPrintsLater(FencedPrinter):
    """Checks a job's token when it arrives, and not again when it is printed."""

    def __init__(self) -> None:
        super().__init__()
        self._checked: set[PrintJob] = set()

    def receive(self, job: PrintJob) -> None:
        if self.admits(job.token):
            self._checked.add(job)

    def print(self, job: PrintJob) -> None:
        if job in self._checked:
            self.printed.append(job)


def _print_a_stuck_job(s: PodScript) -> None:
    s.printer = s.variant()
    job = s.three_pods().send_ticket("pod-a", "Cleo")
    headline, is_stuck = "Cleo’s ticket gets stuck.", not s.printer.printed
    s.moment(
        PanelCaption(
            headline,
            "pod-a has sent it, for seat 14. The printer has not checked it yet.",
            fact=is_stuck,
            notes={"printer": "stuck, not checked"},
        ),
        PanelCaption(
            headline,
            "pod-a has sent it, for seat 14. Its token has already passed the check.",
            fact=is_stuck,
            notes={"printer": "checked, then stuck"},
        ),
    )
    _pod_b_sells(s)
    s.printer.print(job)
    s.count_tickets(
        refusal=_refusal(s),
        whole=("Cleo’s ticket is refused.", "The printer checks it now, and has seen a higher token."),
        struck=("Cleo’s ticket is printed at last.", "The printer does not check it again."),
    )


CLAUSES = (
    _fence_clause(
        name="refusing lower tokens",
        words="refuses a write with a lower one",
        struck=_in_the_printer(Printer),
        script=_print_everything,
        condition="Without a fence",
        reason="No elector can stop a frozen leader, but every ticket must pass through the printer.",
    ),
    _fence_clause(
        name="a token before reading",
        words="before it reads",
        struck=Line("printer.next_seat(token)", "printer.next_seat()"),
        script=_read_without_a_token,
        condition="If a leader reads without its token",
        reason="Until the printer has seen the new token, the old leader can change what the new one has read.",
    ),
    _fence_clause(
        name="on disk",
        words="on disk",
        struck=_in_the_printer(ForgetsItsToken),
        script=_restart_the_printer,
        condition="If the printer forgets the token",
        reason="Like a server’s term, the token is a promise to refuse all earlier leaders.",
    ),
    _fence_clause(
        name="in one step",
        words="in one step",
        struck=_in_the_printer(ChecksFirstAndPrintsLater),
        script=_print_a_stuck_job,
        condition="If the printer checks early",
        reason="Another pod can take over, and sell the seat, between the check and the printing.",
    ),
)
