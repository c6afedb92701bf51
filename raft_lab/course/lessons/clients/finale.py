"""The finale of lesson 05: one cluster runs all of the student's handlers together."""

import contextlib
import io

from raft_lab.base.words import names
from raft_lab.course.lessons.clients.pictures import cast_html
from raft_lab.course.lessons.clients.pictures.dry_run import SERVERS, Handler, Rehearsal, rehearse
from raft_lab.course.lessons.clients.pictures.opening_night import ACTS
from raft_lab.sim import Cluster
from raft_lab.view.lab import Lab
from raft_lab.view.tours import Move, Tour


class OpeningNight:
    """The finale. A notebook displays its lab, and below that, which handlers are yours.

    Attributes:
        lab: the lab.
        cluster: its cluster, with which you can continue in code.
        shop: the class of its servers, for clusters of your own: `Cluster(5, server=night.shop)`.
        handlers: the handlers of lessons 01 to 05. Each says whether it is yours, and in which acts it runs.
    """

    def __init__(self, lab: Lab, rehearsal: Rehearsal) -> None:
        self.lab = lab
        self.cluster = lab.cluster
        self.shop = rehearsal.shop
        self.handlers = rehearsal.handlers
        self._trouble = rehearsal.trouble

    def __repr__(self) -> str:
        return cast_html.as_text(self.handlers, self._trouble)

    def _ipython_display_(self) -> None:
        from IPython.display import display

        display(self.lab)  # type: ignore[no-untyped-call]
        cast = {"text/html": cast_html.as_html(self.handlers, self._trouble), "text/plain": repr(self)}
        display(cast, raw=True)  # type: ignore[no-untyped-call]


def opening_night() -> OpeningNight:
    """Sell tickets with all of your handlers that have passed their checks, while everything goes wrong.

    You decide what to do about a partition, a crash, a lost reply and a failing disk. This runs your file
    my_raft/my_raft.py, which borrows our handlers for the tasks that you have not passed. If the story goes wrong with
    yours, the lab shows where.
    """
    with contextlib.redirect_stdout(io.StringIO()):  # what handlers print in the rehearsals would only confuse
        rehearsal = rehearse()
        if rehearsal.trouble:
            return OpeningNight(rehearsal.cluster.lab(title="Opening night goes wrong"), rehearsal)
        yours = sum(handler.is_yours for handler in rehearsal.handlers)
        task = f"Opening night, with {yours} of your handlers" if yours else "Opening night"
        tour = Tour(task, _moves(rehearsal.handlers), _ending(rehearsal))
        lab = Cluster(SERVERS, server=rehearsal.shop).lab(goal=tour, show=["commands", "network"], speed=2)
    return OpeningNight(lab, rehearsal)


def _moves(handlers: tuple[Handler, ...]) -> tuple[Move, ...]:
    """Return a move for each act. Its text begins with the result of the act before it."""
    moves = []
    for number, act in enumerate(ACTS):
        so_far = _result(number - 1, handlers) if number else ""
        moves.append(
            Move(f"{so_far} {act.invitation}".strip(), act.label, act.run, watch=act.watch, detours=act.detours)
        )
    return tuple(moves)


def _result(number: int, handlers: tuple[Handler, ...]) -> str:
    """Say what has happened in an act, and which of the student's handlers had a part in it."""
    act = ACTS[number]
    yours = [handler.name for handler in handlers if handler.name in act.handlers and number in handler.acts]
    return f"{act.result} (Your {names(yours)} ran.)" if yours else act.result


def _ending(rehearsal: Rehearsal) -> str:
    yours = sum(handler.is_yours for handler in rehearsal.handlers)
    ran = sum(bool(handler.acts) for handler in rehearsal.handlers)
    if ran == 0:
        credit = "The handlers that did it were ours."
    elif ran < yours:
        credit = f"Of your {yours} handlers, {ran} ran."
    elif ran == 1:
        credit = "Your handler ran, too."
    elif ran == 2:
        credit = "Both of your handlers ran."
    else:
        credit = f"All {ran} of your handlers ran."
    return (
        f"*{rehearsal.tickets} tickets, and no seat sold twice.* {credit} Can you sell seat 16 again? "
        "Order it below, crash a server or split the network, and press Play."
    )
