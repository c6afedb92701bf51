"""Tell the player at once when a sale can never be lost or overlooked again.

That is how most first attempts end: Ben buys while the network is whole. No search can show that such a position is
lost, because terms grow without end. So this is an argument, and `tests/game/test_dead_ends.py` tries to refute it:

Entries are deleted only if they conflict with a leader's. If all logs are equal, no later leader can have a conflict
with them. So every server applies these entries before any new one, and will know who owns the seat.

If only the read-index round is missing, it is enough that the present leaders know of the sale. Elections still follow
Raft, so every later leader has the sale, and applies it before it answers a question.
"""

from raft_lab.game.board import Board
from raft_lab.game.goals import TOLD_FREE, TWO_TICKETS, Cheat, Goal
from raft_lab.game.position import Position
from raft_lab.raft import Command, State
from raft_lab.sim.shop.backup import PrimaryAndBackup
from raft_lab.sim.shop.orders import WANTED_SEAT, owners
from raft_lab.sim.shop.server import Shop


def settled_sale(board: Board, goal: Goal, at: Position) -> str:
    """Return why the sale of seat 14 puts the goal out of reach, or '' if that is not certain."""
    owner = _owner_for_ever(board, at)
    if not _is_only_about_that_seat(board, goal) or goal.is_met(at):
        return ""
    holders = {ticket.customer for ticket in at.customers.tickets() if ticket.seat == WANTED_SEAT}
    if goal == TWO_TICKETS and owner and holders <= {owner}:
        return f"Every server has {owner}'s order, so none will sell seat {WANTED_SEAT} to anyone else."
    if goal == TOLD_FREE and _leaders_know_the_sale(board, at):
        if owner:
            return f"Every server has {owner}'s order, so none will say that seat {WANTED_SEAT} is free."
        if holders and _elects_like_raft(board, at):
            return "No leader has missed the sale, and a server that has missed it cannot win an election."
    return ""


def _is_only_about_that_seat(board: Board, goal: Goal) -> bool:
    """Return whether all customers whom the goal needs want seat 14. On a board of one's own, they may not."""
    seats = {order.seat for order in board.customers if isinstance(goal, Cheat) and order.customer in goal.needs}
    return seats == {WANTED_SEAT}


def _owner_for_ever(board: Board, at: Position) -> str | None:
    """Return the customer who owns the seat on every server that will ever answer, or None."""
    can_lose_entries = "restart" in board.tools or "truncate only at a conflict" in board.without
    if board.server not in (Shop, PrimaryAndBackup) or can_lose_entries or at.flying or at.stuck:
        return None
    first, *others = at.states
    owner = _final_owner(first)
    do_all_agree = all(state.log == first.log and _final_owner(state) == owner for state in others)
    return owner if do_all_agree else None


def _final_owner(state: State) -> str | None:
    """Return who owns the seat on a server once it has applied its whole log."""
    shop, data = Shop(state), state.machine.data
    for index, entry in state.log:
        if index > state.last_applied and isinstance(entry.value, Command):
            data, _ = shop.apply(data, entry.value.op)
    return owners(data).get(WANTED_SEAT)


def _elects_like_raft(board: Board, at: Position) -> bool:
    """Return whether Raft's promise holds that every new leader has all sales. An election under way may be older."""
    return board.server is Shop and board.without == ("read-index round",) and not at.flying


def _leaders_know_the_sale(board: Board, at: Position) -> bool:
    """Return whether the present leaders have applied the sale, and later ones must do so before they answer."""
    leaders = [state for state in at.states if state.is_leader]
    have_applied = all(WANTED_SEAT in owners(leader.machine.data) for leader in leaders)
    return have_applied and "own-term commit before a read" not in board.without
