"""Print `old_practice.json`: unfinished and finished practice, as version 1.9 saves it.

Run this in an empty folder, with a checkout of 69739038 and its `tests` on the PYTHONPATH.
"""

import json
from pathlib import Path

from course.student import copy_lessons, new_kernel
from raft_lab.course import practice, safe_or_not


def send(widget, do, **more):
    widget._handle_custom_msg({"do": do, **more}, [])


def shift_after(name, answers):
    shift = practice(name)
    for is_right in answers:
        decision = shift.data["decision"]
        option = [option["is_right"] for option in decision["options"]].index(is_right)
        send(shift, "decide", number=decision["number"], option=option)
    return shift


def finished_drill():
    drill = practice("win")
    while not (kind := drill.data["kinds"][0])["is_finished"]:
        question = kind["waiting"][0]
        option = [answer["right"] for answer in question["answers"]].index(True)
        send(drill, "answer", kind="win", number=question["number"], option=option)
    return drill


def game_with_three_lengths():
    game = safe_or_not()
    while game._standing.cheats < 3 or not game._standing.safe_ones:
        question = game._session.question
        if question.change.is_safe or game._standing.cheats == 3:
            send(game, "safe" if question.change.is_safe else "hint")
        if not question.change.is_safe:
            for move in question.way.split(", "):
                send(game, "move", move=move)
        send(game, "next", seed=1)
    return game


if __name__ == "__main__":
    home = copy_lessons(Path.cwd(), "01", "02", "12", "13")
    with new_kernel(home):
        shifts = {
            "voter": shift_after("voter", [True, False, True, True, False]),
            "leader": shift_after("leader", [True] * 5),
        }
        game = game_with_three_lengths()
        widgets = [*shifts.values(), finished_drill(), game]
    saved = {
        "files": {file.relative_to(home).as_posix(): file.read_text("utf-8") for file in home.glob("my_raft/ticks/*")},
        "widgets": {f"widget{number}": {"state": one.get_state("_ticks")} for number, one in enumerate(widgets)},
        "owed": {name: list(shift._dealer.traps.owed.values()) for name, shift in shifts.items()},
        "boxes": [game._standing.cheats, game._standing.safe_ones],
    }
    print(json.dumps(saved, indent=1, sort_keys=True))
