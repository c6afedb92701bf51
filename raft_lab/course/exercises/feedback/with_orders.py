"""Find a mistake a second time, in a run with customers and seats.

A check decides with short commands such as "set x 1", and only then looks for a better story. So the labels of commands
can never change a grade, and a right answer takes no longer to check.
"""

import contextlib
import inspect
from collections.abc import Callable
from dataclasses import replace

from raft_lab import Bounds, Cluster, Counterexample, RaftLabError, Server
from raft_lab.check.compare.purity import share_verdict
from raft_lab.check.fuzz.campaign import random_runs
from raft_lab.check.fuzz.mixes import USUAL_COMMANDS
from raft_lab.check.fuzz.plan import Plan
from raft_lab.check.fuzz.report import Finding
from raft_lab.course.exercises.feedback.searching import explore_from
from raft_lab.sim import actions
from raft_lab.sim.shop.server import as_shop
from raft_lab.sim.switches.switching import switched
from raft_lab.sim.traits import ServerTraits

# The standard state machine never refuses an order, so each is for a seat of its own.
_RANDOM_ORDERS = ("set seat{number} Ben", "set seat{number} Cleo")


class RaftWithOrders(Server):
    """Raft's own server, to which scenarios give customers' orders."""

    takes_orders = True


def begun_by_raft(begin: Callable[..., Cluster], answer: type[Server]) -> Cluster:
    """Call `begin` with Raft's own servers. If it has a parameter `server`, they take orders if the answer does."""
    if ServerTraits(answer).takes_orders and "server" in inspect.signature(begin).parameters:
        return begin(server=RaftWithOrders)
    return begin()


def retold(
    found: Counterexample, answer: type[Server], begin: Callable[[type[Server]], Cluster], bounds: Bounds
) -> Counterexample:
    """Return a run with orders that breaks the same invariant as `found`, or `found` itself if there is none.

    Args:
        found: what the check has found.
        answer: the student's class.
        begin: makes the cluster from which the check has searched.
        bounds: the bounds of that search.
    """
    with contextlib.suppress(RaftLabError):  # the answer may fail where it did not before
        cluster = begin(_taking_orders(answer))
        share_verdict(answer, cluster.world.behaviour)
        [report] = explore_from([(cluster, bounds)], invariants=[found.violation.invariant])
        again = report.counterexample
        if again is not None and (again.start.servers, again.actions) != (found.start.servers, found.actions):
            # The code in its origin would make other commands with the student's own class.
            return replace(again, origin="", shortest=found.shortest and len(again.actions) <= len(found.actions))
    return found


def retold_random_run(found: Finding, plan: Plan) -> Counterexample | None:
    """Repeat a random run with orders. Return it if it breaks the same invariant, and otherwise the one in `found`.

    Args:
        found: what the random runs have found.
        plan: the settings of those runs.
    """
    mix = plan.mix_of(found.seed)
    server = _taking_orders(plan.server)
    if found.counterexample and _needs_a_shop(found.counterexample):
        server = as_shop(server)
    elif mix.commands == USUAL_COMMANDS:
        mix = replace(mix, commands=_RANDOM_ORDERS)
    with contextlib.suppress(RaftLabError):  # the answer may fail where it did not before
        report = random_runs(replace(plan, server=server, mix=mix), [found.seed], max_findings=1)
        if report.interrupted:
            raise KeyboardInterrupt
        for again in report.findings:
            if again.counterexample and again.violation.invariant == found.violation.invariant:
                return replace(again.counterexample, origin="")
    return found.counterexample


def _needs_a_shop(found: Counterexample) -> bool:
    """Return whether a run has reads or sessions. Only the customers of a `Shop` ask about seats, or pay twice."""
    return any(
        isinstance(action, actions.Read) or (isinstance(action, actions.Propose) and action.client)
        for action in found.actions
    )


def server_like(earlier: type[Server], answer: type[Server]) -> type[Server]:
    """Return a class with the code of `answer`, and with the rules, customers and promises of an `earlier` one."""
    traits = ServerTraits(earlier)
    server = switched(answer, on=traits.rules_on, off=traits.rules_off)
    settings = {"takes_orders": traits.takes_orders, "promises": traits.declared_promises}
    server = type(answer.__name__, (server,), {**settings, "__module__": answer.__module__})
    return as_shop(server) if traits.sells_tickets else server


def _taking_orders(answer: type[Server]) -> type[Server]:
    return type(answer.__name__, (answer,), {"takes_orders": True, "__module__": answer.__module__})
