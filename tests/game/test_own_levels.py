"""A student's own boards and levels either work, or get a message that names the cause."""

from dataclasses import replace

import pytest

from raft_lab import PrimaryAndBackup, RaftLabError, Server, Shop
from raft_lab.game import LEVELS, Board, Level, MoveRefused, Play, Rematch, solve
from raft_lab.game.advice import advise
from raft_lab.game.board import BEN, CLEO, MAX_SERVERS
from raft_lab.game.goals import ANY_HARM, TWO_TICKETS
from raft_lab.game.level import Words
from raft_lab.game.story import tell
from raft_lab.sim.shop.orders import Order
from raft_lab.sim.switches.names import switches

pytestmark = pytest.mark.slow


def level_on(board, goal=ANY_HARM):
    return Level(board, goal, Words("Mine"))


@pytest.mark.parametrize(
    ("fields", "cause"),
    [
        ({"tools": ("hammer",)}, "no tool 'hammer'"),
        ({"tools": ("move house",)}, "needs servers to move to"),
        ({"without": ("kindness",)}, "no rule 'kindness'"),
        ({"without": None}, "give each rule by its name"),
        ({"without": ("pre-vote",)}, "off unless you ask for it"),
        ({"voters": 0}, "voters must be a whole number of at least 1"),
        ({"voters": "3"}, "voters must be a whole number"),
        ({"voters": 20}, "at most 7 servers"),
        ({"learners": 5}, "at most 7 servers"),
        ({"pauses": -1}, "pauses must be a whole number of at least 0"),
        ({"customers": ("Ben",)}, "give each customer as Order"),
        ({"customers": (Order("steal", "14", "Ben"),)}, "give each customer as Order"),
        ({"customers": (BEN, Order("ask", "14", "ben"))}, "two customers are called ben"),
        ({"customers": (Order("buy", "14", "Ben, Jr."),)}, "name is one word"),
        ({"customers": (Order("buy", "14", ""),)}, "name is one word"),
        ({"customers": (Order("buy", 14, "Ben"),)}, "seat as text"),
        ({"customers": (Order("ask", "any", "Ben"),)}, "seat as text"),
        ({"server": Server}, "Shop or a subclass"),
        ({"server": PrimaryAndBackup}, "voters=2"),
        ({"server": PrimaryAndBackup, "voters": 2, "rules": ("slow disk",)}, "no rules of Raft"),
    ],
)
def test_an_unplayable_board_is_refused(fields, cause):
    with pytest.raises((ValueError, RaftLabError), match=cause):
        Board(**fields)


def test_a_list_or_a_single_value_stands_for_a_tuple():
    board = Board(without="durable vote", tools=["cut", "late"], customers=BEN)
    assert board == Board(without=("durable vote",), tools=("cut", "late"), customers=(BEN,))


@pytest.mark.parametrize(
    "board",
    [
        Board(voters=1),
        Board(voters=MAX_SERVERS),
        Board(customers=(Order("buy", "any", "Zoë"),)),
        Board(customers=(Order("buy", "14", "S2"),)),
        Board(server=PrimaryAndBackup, voters=2, tools=("restart", "cut", "late", "dismiss"), pauses=1),
    ],
)
def test_an_unusual_board_sells_a_ticket(board):
    name = board.customers[0].customer
    play = Play(level_on(board), f"timer S1, {name} to S1")
    assert tell(play, play.made[-1])[-1].endswith("ticket for seat 14.")
    assert solve(play.level, within=1) is None


@pytest.mark.parametrize(
    ("fields", "cause"),
    [
        ({"board": 3}, "board must be"),
        ({"goal": "two tickets"}, "goal must be"),
        ({"words": "Mine"}, "words must be"),
        ({"solution": ["tear S1"]}, "solution must be"),
        ({"board": Board(customers=(BEN,))}, "needs Cleo, who is not among"),
    ],
)
def test_an_unplayable_level_is_refused(fields, cause):
    with pytest.raises(ValueError, match=cause):
        replace(LEVELS[3], **fields)


def test_an_impossible_prepared_move_is_named():
    with pytest.raises(MoveRefused, match="prepared move 'Ben to S2' is not possible"):
        Play(replace(LEVELS[3], prepared="Ben to S2"))


@pytest.mark.parametrize("function", [Play, solve, Rematch, advise])
def test_a_number_is_neither_a_level_nor_an_attempt(function):
    with pytest.raises(TypeError, match=r"such as .*LEVELS\[3\]"):
        function(3)


@pytest.mark.parametrize("within", [-1, "3", None, 2.5])
def test_a_search_needs_a_number_of_moves(within):
    with pytest.raises(ValueError, match="within must be a whole number"):
        solve(LEVELS[0], within)


def test_a_search_ends_when_no_position_is_left():
    assert solve(level_on(Board(voters=1)), within=10**12) is None


def test_a_goal_that_names_its_victims_is_not_met_by_others():
    board = replace(LEVELS[3].board, customers=(BEN, CLEO, Order("buy", "14", "Dan")))
    play = Play(level_on(board, TWO_TICKETS), LEVELS[3].solution.replace("Cleo", "Dan"))
    assert play.harms
    assert not play.won


def test_a_customer_who_waits_for_a_second_answer_is_no_obstacle():
    level = replace(LEVELS[1], board=replace(LEVELS[1].board, pauses=2))
    play = Play(level, "Ben to S1 pause 1, Ben to S1 pause 1")
    assert (len(play.position.customers.tickets()), play.obstacle) == (1, "")
    play.make("go on")
    assert play.won


def test_servers_that_never_fall_silent_are_stopped(monkeypatch):
    class Chatty(Shop):
        def on_append_entries_reply(self, m):
            super().on_append_entries_reply(m)
            if self.current_term > 1:
                self.send_append_entries(m.src)

    monkeypatch.setattr("raft_lab.game.turn.MAX_MESSAGES", 100)
    play = Play(level_on(Board(server=Chatty)))
    with pytest.raises(RaftLabError, match="never fall silent"):
        play.make("timer S2")
    assert play.line == ""


@pytest.mark.parametrize("par", ["5", -1, 2.5, True])
def test_a_par_that_is_no_number_of_moves_is_refused(par):
    with pytest.raises(ValueError, match="par must be a number of moves"):
        replace(LEVELS[3], par=par)


@pytest.mark.parametrize(
    "clause", [switch.title for switch in switches() if switch.lesson and not switch.rule.optional]
)
def test_a_board_opens_with_a_leader_whichever_clause_it_lacks(clause):
    cluster = Board(without=(clause,)).opening()
    assert cluster["S1"].is_leader
    assert [cluster[name].commit_index for name in cluster.servers] == [1, 1, 1]
    assert cluster.world.behaviour.rules_off
