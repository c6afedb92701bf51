"""The game's session: what it answers to each request of the browser."""

import json
import random
from dataclasses import replace
from typing import Any

import pytest

import raft_lab
from raft_lab.game import LEVELS, Board, Level, MoveRefused, Play
from raft_lab.sim.shop.orders import Order
from raft_lab.sim.switches.names import switches
from raft_lab.view.game.session import GameSession
from raft_lab.view.game.widget import linked_game
from raft_lab.view.lab.encoding import frames
from view.test_sessions import result_in_a_new_process

pytestmark = pytest.mark.slow

WINNABLE = [level for level in LEVELS if level.par]
SECRET = replace(LEVELS[3], number=None, solution="")


def move(session: GameSession, text: str) -> dict[str, Any]:
    return session.answer({"do": "move", "move": text})


@pytest.mark.parametrize("level", [level for level in LEVELS if level.missing_rule], ids=lambda level: level.number)
def test_a_level_names_its_rule_as_its_lesson_does(level: Level) -> None:
    [switch] = [switch for switch in switches() if switch.rule == level.missing_rule]

    assert GameSession(level).state()["level"]["rule"]["name"] == switch.title
    assert switch.title in repr(level)
    assert int(switch.lesson) == level.lesson


def test_a_session_needs_no_library_for_widgets() -> None:
    script = """
from raft_lab.view.game.session import GameSession
result = GameSession(0).answer({"do": "move", "move": "tear S1"})
"""
    assert result_in_a_new_process(script)["line"] == [{"text": "tear S1", "words": "cut off S1", "refusal": ""}]


@pytest.mark.parametrize("level", WINNABLE, ids=lambda level: level.number)
def test_only_the_winning_move_shows_a_disaster_and_the_rematch_has_none(level: Level) -> None:
    session = GameSession(level.number)
    *earlier, last = [move(session, text) for text in level.solution.split(",")]
    assert not [scene for state in earlier for scene in state["film"] if "disaster" in scene["frame"]]
    assert (last["phase"], last["text"]) == ("won", level.words.moral)
    assert set(last["scene"]["frame"]["disaster"]["victims"]) == set(session.play.harms[0].victims)

    states = [session.answer({"do": "rematch"})]
    assert states[0]["headline"] == level.words.remedy
    assert ("saying" in states[0]["scene"]) == (level.number in (1, 2, 3, 4))
    if states[0]["phase"] == "turning point":
        states.append(session.answer({"do": "finish rematch"}))
    assert (states[-1]["phase"], states[-1]["is_harmless"], states[-1]["refusal"]) == ("rematch over", True, "")
    assert not [scene for state in states for scene in state["film"] if "disaster" in scene["frame"]]


@pytest.mark.parametrize("level", LEVELS, ids=lambda level: level.number)
def test_random_moves_show_every_customer_with_the_right_tickets(level: Level) -> None:
    session, chance = GameSession(level), random.Random(level.number)
    for _ in range(15):
        if session.play.won:
            break
        state = json.loads(json.dumps(move(session, str(chance.choice(session.play.possible)))))
        assert state["refusal"] == ""
        diary = session.play.position.customers
        tickets = {name: sorted(ticket.seat for ticket in diary.tickets(name)) for name in diary.visits}
        assert {
            name: sorted(client["tickets"]) for name, client in state["scene"]["frame"]["clients"].items()
        } == tickets


def test_a_lab_keeps_the_customers_who_have_not_ordered_yet() -> None:
    play = Play(LEVELS[2], "Ben to S1")
    assert frames.Recording(play.cluster).steps()
    assert frames.frame(play.step)["clients"]["Noor"]["words"] == "has not asked yet"


def test_a_harm_that_is_not_the_goal_gets_no_stamp() -> None:
    session = GameSession(replace(LEVELS[3], goal=LEVELS[1].goal), LEVELS[3].solution)
    assert session.play.harms
    assert "disaster" not in session.state()["scene"]["frame"]


def test_all_messages_of_a_hop_arrive_in_one_scene() -> None:
    ordered, copied, confirmed = move(GameSession(3), "Ben to S1")["film"]
    assert {arrival["message"] for arrival in copied["arrivals"]} == set(ordered["frame"]["messages"])
    assert len(copied["arrivals"]) == 2
    assert confirmed["frame"]["clients"]["Ben"]["tickets"] == ["14"]


def test_a_card_does_not_show_a_sale_that_its_log_has_lost() -> None:
    scene = GameSession(3, "tear S2, Ben to S1, join, timer S2").state()["scene"]
    assert not {"machine", "latest"} & set(scene["frame"]["servers"]["S1"])
    assert "copies" not in scene["frame"]["clients"]["Ben"]  # he has his ticket, and waits for nothing
    leading_again = GameSession(3, "tear S2, Ben to S1, join, timer S2, timer S1").state()["scene"]
    assert leading_again["remarks"] == {"S1": "but recalls a sale", "S2": "", "S3": ""}


def test_only_orders_are_said_to_be_missing_from_a_disk() -> None:
    assert GameSession(4, "Ben to S1").state()["scene"]["remarks"]["S2"] == "not on disk yet"
    assert GameSession(4, "timer S2").state()["scene"]["remarks"]["S3"] == ""


def test_the_level_about_disks_shows_what_each_disk_has() -> None:
    assert GameSession(4, "Ben to S1").state()["scene"]["disks"] == {"S1": ["Ben"], "S2": [], "S3": []}
    assert GameSession(3, "Ben to S1").state()["scene"]["disks"] == {}


def test_a_repeated_order_is_shown_beside_its_first_try_with_the_same_number() -> None:
    session = GameSession(1, LEVELS[1].solution)
    for state, second_outcome in (session.state(), "seat 15"), (session.answer({"do": "rematch"}), "a repeat"):
        server = state["scene"]["frame"]["servers"]["S1"]
        tries = [server["log"][str(index)] for index in server["featured"]]
        assert [(entry["number"], entry["outcome"]) for entry in tries] == [(1, "seat 14"), (1, second_outcome)]


def test_a_win_tells_its_last_move_and_shows_the_sale_that_matters() -> None:
    state = GameSession(8, LEVELS[8].solution).state()
    assert "Cleo's order" in state["winning_move"]
    server = state["scene"]["frame"]["servers"]["S1"]
    assert [server["log"][str(index)]["customer"] for index in server["featured"]] == ["Ben"]


def test_a_customer_gets_no_count_if_more_copies_would_not_help() -> None:
    ben = GameSession(9, "join, timer S3, timer S2, timer S1").state()["scene"]["frame"]["clients"]["Ben"]
    assert "copies" not in ben
    assert "copies" in GameSession(3, "tear S1, Ben to S1").state()["scene"]["frame"]["clients"]["Ben"]


def test_the_picture_catches_up_with_moves_that_other_code_has_made() -> None:
    session = GameSession(3, "Ben to S1")
    session.play.start_again()
    session.play.make("tear S3")
    state = session.answer({"do": "hint"})
    assert state["film"][-1] == state["scene"] == GameSession(3, "tear S3").state()["scene"]


def test_a_rematch_that_is_finished_twice_keeps_its_last_words() -> None:
    session = GameSession(0, LEVELS[0].solution)
    session.answer({"do": "rematch"})
    first, second = (session.answer({"do": "finish rematch"}) for _ in range(2))
    assert (second["headline"], second["refusal"]) == (first["headline"], "")


@pytest.mark.parametrize(
    "request_",
    [
        {"do": "move", "move": "join"},
        {"do": "move", "move": "fly"},
        {"do": "pause", "hops": 1},
        {"do": "open", "level": 17},
        {"do": "rematch"},
        {"do": "finish rematch"},
        {"do": "give up"},
        "undo",
    ],
    ids=str,
)
def test_a_refused_request_says_why_and_changes_nothing(request_: object) -> None:
    session = GameSession(3, "Ben to S1")
    before, after = session.state(), session.answer(request_)
    assert after["refusal"]
    assert {**after, "refusal": "", "serial": 0} == before


def test_a_pause_can_be_moved_and_taken_back_for_free() -> None:
    session = GameSession(10, "timer S2")
    stops = session.state()["pauses"]["stops"]
    assert [stop["hops"] for stop in stops] == [0, 1, 2, 3]
    assert stops[2]["name"] == "S2 has won"
    assert session.answer({"do": "pause", "hops": 2})["pauses"] == {"left": 0, "stops": stops, "chosen": 2}
    assert session.answer({"do": "pause", "hops": 0})["line"][0]["text"] == "timer S2 pause 0"
    assert session.answer({"do": "pause", "hops": None})["pauses"]["left"] == 1
    assert session.play.line == "timer S2"


def test_the_levels_own_hints_come_first_and_then_advice_leads_to_a_win() -> None:
    session = GameSession(10, "Ben to S1, Cleo to S1")
    assert tuple(session.answer({"do": "hint"})["hint"] for _ in range(2)) == LEVELS[10].words.hints
    while not session.play.won:
        advice = session.answer({"do": "hint"})["advice"]
        for _ in range(advice["undo"]):
            session.answer({"do": "undo"})
        state = move(session, advice["move"])
        if advice["pause"] is not None:
            assert advice["undo"] or state["advice"] == advice  # it stays until the move is paused
            state = session.answer({"do": "pause", "hops": advice["pause"]})
        assert state["advice"] is None


def test_the_last_level_ends_when_the_player_gives_up_or_every_customer_has_an_answer() -> None:
    given_up = GameSession(16, "tear S1, restart S2, restart S3").answer({"do": "give up"})
    assert given_up["phase"] == "ending"
    assert given_up["text"].startswith("After your 3 moves, no customer has been cheated.")
    assert move(GameSession(16, "Ben to S1, Cleo to S1, Dan to S1"), "Noor to S1")["phase"] == "ending"


def test_the_last_level_ticks_each_old_trick_and_no_honest_sale() -> None:
    session = GameSession(16)
    lines = [
        "Ben to S1, timer S2, Cleo to S2, Noor to S2",
        "tear S1, Dan to S1, join, Dan to S1",
        LEVELS[2].solution,
        "tear S2, Ben to S1, join, timer S2",
        LEVELS[4].solution,
    ]
    for level, line in enumerate(lines):
        session.answer({"do": "start again"})
        *_, state = (move(session, text) for text in line.split(","))
        assert [trick["level"] for trick in state["tricks"] if trick["is_stopped"]] == list(range(1, level + 1))
        assert state["stopped"].endswith(LEVELS[level].words.remedy) if level else state["stopped"] == ""


def test_a_level_of_ones_own_has_no_map_hints_or_rematch() -> None:
    session = GameSession(SECRET, LEVELS[3].solution)
    state = session.state()
    assert (state["levels"], state["level"]["number"], state["phase"]) == ([], None, "won")
    for request in ({"do": "hint"}, {"do": "rematch"}, {"do": "open", "level": 3}):
        assert session.answer(request)["refusal"]


def test_the_browser_gets_no_solution() -> None:
    assert LEVELS[3].solution not in json.dumps(GameSession(3).state())


def test_a_listener_hears_of_each_change_until_it_stops() -> None:
    game = raft_lab.play(3)
    lines: list[str] = []
    stop = game.on_change(lambda play: lines.append(play.line))
    for request in (
        {"do": "move", "move": "tear S2"},
        {"do": "move", "move": "tear S2"},
        {"do": "hint"},
        {"do": "undo"},
    ):
        game._handle_custom_msg(request, [])
    stop()
    game._handle_custom_msg({"do": "move", "move": "tear S1"}, [])
    assert lines == ["tear S2", ""]
    assert game.shown["line"][0]["text"] == game.play.line == "tear S1"
    game.close()


def test_a_place_without_widgets_gets_the_goal_the_moves_and_a_picture() -> None:
    game = raft_lab.play(3, "tear S2")
    data, _ = game._repr_mimebundle_()
    assert LEVELS[3].goal.text in data["text/plain"]
    assert "Moves: tear S2" in data["text/plain"]
    assert data["image/svg+xml"].startswith("<svg")
    game.close()


def test_wrong_arguments_are_explained() -> None:
    with pytest.raises(ValueError, match="there is no level -1; the levels are 0 to 16"):
        raft_lab.play(-1)
    with pytest.raises(TypeError, match="the level is a number such as 3"):
        raft_lab.play("3")
    with pytest.raises(MoveRefused, match="Move 1, 'join', is not possible"):
        raft_lab.play(3, "join")
    crowd = Board(customers=tuple(Order("buy", "14", name) for name in "ABCDEFG"))
    with pytest.raises(ValueError, match="room for 6 customers"):
        raft_lab.play(replace(LEVELS[16], board=crowd))


def test_a_challenge_shows_the_score_to_beat_and_none_of_its_moves() -> None:
    shown = linked_game("0;v1e1t1s11e2s22").shown
    assert (shown["level"]["number"], shown["moves_to_beat"], shown["line"], shown["link"]) == (0, 5, [], "")
    assert not shown["may_open_map"]


def test_watching_the_challenger_is_no_win_and_keeps_the_players_moves() -> None:
    session = GameSession()
    session.follow("0;v1t1s11e2s22")
    move(session, "timer S1")
    watched = session.answer({"do": "watch challenger"})
    assert (watched["phase"], watched["link"], len(watched["line"])) == ("watching", "", 4)
    assert "disaster" in watched["scene"]["frame"]
    assert [made["text"] for made in session.answer({"do": "stop watching"})["line"]] == ["timer S1"]
    assert session.answer({"do": "open", "level": 1})["moves_to_beat"] is None
    assert session.answer({"do": "watch challenger"})["refusal"]


def test_a_damaged_link_leads_to_the_map_with_a_message() -> None:
    shown = linked_game("3;v1t2s11").shown
    assert (shown["may_open_map"], shown["moves_to_beat"]) == (True, None)
    assert "damaged" in shown["link_problem"]


def test_the_words_of_the_buttons_are_moves_too() -> None:
    session = GameSession(7, "cut off S2 S3")
    assert (session.play.line, session.state()["line"][0]["words"]) == ("tear S2 S3", "cut off S2 S3")


def test_a_demonstration_and_its_rematch_are_not_the_players_win():
    session = GameSession(3, "tear S1")
    changes = []
    session.on_change(changes.append)

    shown = session.answer({"do": "demonstrate", "moves": 5})
    assert (shown["phase"], len(shown["line"]), shown["link"]) == ("watching", 5, "")
    assert shown["scene"]["frame"]["disaster"]
    assert session.answer({"do": "rematch"})["phase"] == "turning point"

    assert not session.answer({"do": "stop watching"})["is_demonstration"]
    assert (session.play.line, changes) == ("tear S1", [])


def test_a_level_of_your_own_keeps_its_solution_secret():
    level = Level(LEVELS[3].board, LEVELS[3].goal, LEVELS[3].words, par=5, solution=LEVELS[3].solution)
    answer = GameSession(level).answer({"do": "demonstrate", "moves": 5})
    assert answer["refusal"]
    assert answer["line"] == []
