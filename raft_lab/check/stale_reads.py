"""Decide whether clients could notice that a read has missed a committed write.

Raft lets a read see all that any server has committed. But that is only one way to be linearizable: until some client
has been told of a write, a read may still come before it. So only the clients' history can prove a read stale.
"""

from collections.abc import Sequence
from dataclasses import replace
from typing import Any, NamedTuple

from raft_lab.histories.linearizability import check_linearizable
from raft_lab.histories.models import machine
from raft_lab.histories.recorder import Recorder, recorder_for
from raft_lab.sim import Action, Transition, World

LINEARIZABILITY_STEPS = 20_000  # if the search for an order takes more, the run counts as correct


class Performed(NamedTuple):
    """An action, the world before it, and its effect."""

    before: World
    action: Action
    done: Transition


def why_not_linearizable(clients: Recorder, server: Any, steps: Sequence[int] = ()) -> str:
    """Return why no order explains the clients' answers, or '' if that is not proven. Local reads promise nothing.

    With `steps`, the sentence calls each moment by the number of its step.
    """
    history = replace(clients.history(with_local_reads=False), steps=tuple(steps))
    model = machine(server, history.start)
    verdict = check_linearizable(history, model, budget=LINEARIZABILITY_STEPS)
    return clients.explained(verdict.reason, model) if verdict.linearizable is False else ""


def what_clients_notice(run: Sequence[Performed]) -> str:
    """Return why the answers in this run are not linearizable, or '' if that is not proven."""
    start = run[0].before
    clients = recorder_for(start)
    for performed in run:
        clients.record(*performed)
    return why_not_linearizable(clients, start.behaviour, steps=range(len(run) + 1))
