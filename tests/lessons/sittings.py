"""How long the lessons take, counted from what is in them. `python -m lessons.sittings` in `tests` prints it."""

import re
from itertools import takewhile

from lessons.cells import LESSONS, parts_of, rules_in, with_its_scenes
from raft_lab.course.declarations.graded import GRADED, called
from raft_lab.course.questions import question
from raft_lab.game import LEVELS

LAB = re.compile(
    r"\.lab\(|\b(?:Lab|story_with_tick|(?:box_office|disk|handover|lanes|log_reading|mailer|stack)_picture|"
    r"ElectorsLab|Demo|side_by_side)\("
)
WORD = re.compile(r"[\w'’]+")
INNERMOST_FOLD = re.compile(r"<details>(?:(?!<details>).)*?</details>", re.DOTALL)
WORDS_A_MINUTE = 180
LAB_MINUTES = 1.5  # to step through a run
STRIP_MINUTES = 1.5  # to read a rule and one strip, and to put its clause back
RULE_MINUTES = 0.3  # to read a rule that opens without a strip
PUZZLE_MINUTES = 3  # to build one
LEVEL_MINUTES = 3  # to play a level of the game
QUESTION_MINUTES = 0.5  # to think, beyond reading the question, its answers and one explanation
LINE_MINUTES = 0.1  # to read a line of code, and look at its result
POINT_MINUTES = 2.5
SHIFT_MINUTES = 5
PRACTICE_MINUTES = 4  # to pass the four or five traps of one kind
MINUTES_OF_WORK = {  # in the cells whose content does not show it; a stage includes finding its mistakes
    "tour-majorities-picture": 1,
    "tour-drive-cluster": 1,
    "tour-rule-lab": 2,
    "tour-one-list-lab": 3,
    "l1-majority-picture": 2,
    "l1-drive-step": 1,
    "l1-candidates-lab": LAB_MINUTES,
    "l1-uptodate-ask": LAB_MINUTES,
    "l2-own-term-lab": 2 * LAB_MINUTES,
    "l3-second-experiment-chart": 10,
    "l4-first-lab": 2,
    "l4-joint-lab": 3,
    "l4-learners-lab": LAB_MINUTES,
    "l4-leader-lab": LAB_MINUTES,
    "l5-monday": 2,
    "l5-evening-history": 1,
    "l6-drive-store": 1,
    "l6-compaction-store": 2,
    "l7-stack-scene": 10,
    "l9-second-picture": 3,
    "l12-safe-or-not": 15,
    "l13-practice-mixed": 2 * PRACTICE_MINUTES,
    "l13-tricks-picture": 15,
    "l13-lines-picture": 7,
    "l13-matching-proof": 2,
    "l13-completeness-proof": 4,
    "l13-proof": 4,
    "l14-stage-1": 20,
    "l14-stage-2": 40,
    "l14-stage-3": 60,
    "l14-stage-4": 30,
    "l14-stage-5": 10,
    "l14-night-lab": 5,
    "l14-pods-story": 3,
    "l14-real-panel": 5,
    "l14-compare-pages": 10,
}
SITTINGS_OF_A_STAGE = {"l14-stage-1": 1, "l14-stage-2": 1, "l14-stage-3": 2, "l14-stage-4": 1, "l14-stage-5": 1}
"""One note in the capstone advises a break after each stage, and in the middle of the third."""


def minutes(cell):
    """Return how long a cell takes."""
    return MINUTES_OF_WORK.get(cell.id, 0) + _counted_minutes(cell)


def _counted_minutes(cell):
    if "-challenge-" in cell.id:  # it comes after the lesson's end, and the teaching guide gives its time
        return 0
    if cell.cell_type == "markdown":
        return open_words(cell) / WORDS_A_MINUTE
    source = with_its_scenes(cell.source)
    total = POINT_MINUTES * sum(task.exercise.points for task in GRADED.values() if _is_solved_in(cell, task))
    if "# YOUR CODE" in source:
        return total
    total += LINE_MINUTES * sum(bool(line.strip()) and "import " not in line for line in cell.source.splitlines())
    total += SHIFT_MINUTES * ("-shift-" in cell.id)
    total += LAB_MINUTES * len(LAB.findall(source))
    total += sum(STRIP_MINUTES if ":" in name else RULE_MINUTES for name in rules_in(cell.source))
    total += PUZZLE_MINUTES * len(re.findall(r"(?<!raft_lab)\.play\(|review\(|quorum_grid\(", source))
    total += LEVEL_MINUTES * _levels_played(source)
    for asked in map(question, re.findall(r'(?:ask|question|review)\("(\d\d-[\w-]+)"', source)):
        words = [asked.text, *(option.text for option in asked.options), asked.options[0].because]
        total += QUESTION_MINUTES + _reading(" ".join(words))
    return total


def _levels_played(source):
    """Count the level that a cell opens. If it opens the whole game, count the levels for visitors."""
    if "raft_lab.play()" in source:
        return sum(level.is_for_visitors for level in LEVELS)
    return source.count("raft_lab.play(")


def _is_solved_in(cell, task):
    """Return whether this is the cell of an exercise, or the one that plays its puzzle."""
    if task.is_capstone:  # its stages have their own minutes
        return False
    return cell.id == task.cell or f"{called(task.name)}.play(" in cell.source


def _reading(text):
    return len(WORD.findall(text)) / WORDS_A_MINUTE


def open_words(cell):
    """Count the words of a text cell that a reader sees without a click. A stage of the capstone needs its folds."""
    text, folds = cell.source, cell.id not in SITTINGS_OF_A_STAGE
    while folds:
        text, folds = INNERMOST_FOLD.subn(" ", text)
    return len(WORD.findall(re.sub(r"\]\([^)]*\)|<[^>]*>", " ", text)))


def before_the_ending(part):
    """Return the cells of a part that come before its cell `lN-built`, or all of them if it has none."""
    return list(takewhile(lambda cell: not cell.id.endswith("-built"), part))


def words_of_part_2(path):
    return sum(open_words(cell) for cell in before_the_ending(parts_of(path)[-1]) if cell.cell_type == "markdown")


def sittings(path):
    """Return the minutes of each sitting of a lesson. A part ends one, and so does a cell whose id ends in `-break`."""
    return [sitting for part in parts_of(path) for sitting in _sittings_in(part)]


def minutes_of_parts(path):
    """Return the minutes of each part of a lesson. Its optional practice does not count."""
    return [sum(_sittings_in(part)) for part in parts_of(path)]


def _sittings_in(part):
    found = [0.0]
    for cell in part:
        if count := SITTINGS_OF_A_STAGE.get(cell.id):
            found[-1] += minutes(cell) / count
            found += [minutes(cell) / count] * (count - 1) + [0.0]
            continue
        found[-1] += minutes(cell)
        found += [0.0] * cell.id.endswith("-break")
        if cell.id.endswith("-built"):  # what follows the ending is optional
            break
    return [round(one) for one in found]


if __name__ == "__main__":
    for path in LESSONS:
        print(path.stem, "parts:", minutes_of_parts(path), "sittings:", sittings(path), "words:", words_of_part_2(path))
