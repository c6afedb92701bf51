"""A student's sheet: a notebook with the rules of the quiz, and a text and a cell for each puzzle."""

import json
from collections.abc import Sequence

from raft_lab.course.copies.notebook_files import code_cell, markdown_cell, new_notebook
from raft_lab.course.quiz.codes import PuzzleCode, task_name, title_of
from raft_lab.game.level import Level
from raft_lab.game.personal.puzzle import MOVES
from raft_lab.sim.switches.names import title_of as title_of_rule
from raft_lab.tools.grading.plain_text import as_written

NAME = "raft-quiz"
"""The name of the work, with which each sheet's file name ends."""

POINTS = 3.0
"""What each puzzle is worth."""

_INTRODUCTION = """\
# Raft quiz for {name}

If this is not your name, ask for your own sheet. These puzzles were made for you, and no others earn you points.

1. Run each cell with **Shift+Enter**, and play in its picture.
2. Reach the goal in **at most {moves} moves**. You can undo moves and start again as often as you like.
3. **Save the notebook**, and hand in this file. Each solved puzzle earns {points:g} points. Do not clear the
   outputs: they contain your moves.

These rules apply to all puzzles:

- There is no clock. After each move, all messages arrive, unless they are lost at the tear. Cutting off and joining
  send no messages.
- A customer hears only from the server at which they wait, and only if it leads when it carries out their order.
- A customer who wants any seat can be sent again while waiting. All other customers go only once.
- An order is erased if a server once had it in its log, and no server has it now.

<details><summary>The moves, and how to type them</summary>

| move | what it does |
|---|---|
| `tear S1` | Cuts S1 off from the others (the button “cut off”). A new tear replaces the old one. |
| `join` | Repairs the tear. |
| `timer S2` | Lets the timer of S2 run out. A leader sends heartbeats, and any other server starts an election. |
| `Ben to S1` | Sends a customer to a server that believes that it leads. The customer waits there for an answer. |
| `S1 dismisses S2` | Asks the leader S1 to remove the voter S2. Only some puzzles allow this. |

If the picture does not work, type your moves into the cell, as in `moves="tear S1, timer S2"`. Typed moves count even
if you cannot run the cell.

</details>"""

_CELL = """\
from raft_lab.course import quiz_puzzle

quiz_puzzle(
    moves="",
    code="{code}",
)"""

_ENDING = (
    "Below each puzzle that you have solved, the game must say “Solved”, or that your solution still counts. "
    "Check that, and then **save the notebook** with Ctrl+S or ⌘S."
)


def sheet(name: str, codes: Sequence[PuzzleCode]) -> str:
    """Return the notebook of the student with this `name`, as JSON."""
    introduction = _INTRODUCTION.format(name=as_written(name), moves=MOVES, points=POINTS)
    cells = [markdown_cell("quiz-introduction", introduction)]
    for code in codes:
        task = task_name(code.place)
        level = code.puzzle().level(title_of(code.place))
        cells.append(markdown_cell(f"{task}-text", _text_of(level)))
        cells.append(code_cell(task, _CELL.format(code=code), {"deletable": False}))
    cells.append(markdown_cell("quiz-ending", _ENDING))
    return json.dumps(new_notebook(cells), indent=1, ensure_ascii=False) + "\n"


def without_introduction(text: str) -> str:
    """Return a cell's text without the lines of the introduction, whose examples are not the student's moves."""
    printed = {line.strip("# ") for line in _INTRODUCTION.splitlines()}
    return "\n".join(line for line in text.splitlines() if line.strip("# ") not in printed)


def about_the_servers(level: Level) -> str:
    """Return which rule is off, and what that means."""
    if level.missing_rule is None:
        return level.words.flaw
    return f"The rule “{title_of_rule(level.missing_rule.name)}” is off. {level.words.flaw}"


def _text_of(level: Level) -> str:
    return (
        f"## {level.words.title}\n\n{about_the_servers(level)}\n\n"
        f"**Start.** {level.words.start}\n\n**Goal, in at most {MOVES} moves.** {level.goal.text}"
    )
