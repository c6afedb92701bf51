"""Personal puzzles: a seed chooses a start and a goal, and all puzzles are about equally hard.

    facts.py          what a goal can ask for, such as "S2 sells seat 14 to Ben"
    kinds.py          the boards, and which facts make a goal on each
    puzzle.py         one puzzle, as a line of text and as a level of the game
    odds.py           one search that finds all goals from a start, and the exact odds of guessing each
    seeded_random.py  random choices that are the same on every machine
    making.py         tries random starts until one has a goal of the right difficulty; start here

`tools/grading/quiz/` makes a quiz of them. Sheets that were handed out must still be graded, so a seed must always
give the same puzzle. `tests/game/test_personal.py` pins some.
"""
