"""A quiz in which each student has other puzzles. No student's code runs, so it needs no sandbox.

    secret.py        the file from which all puzzles follow, and the seals on their codes
    owners.py        which student a sheet was made for
    sheets.py        a student's notebook
    handing_out.py   `raft-lab assign --quiz`: the sheets, the list to hand them out, and the key
    paper.py         `--paper`: questions to print for each student, with or without puzzles. They are marked by hand
    answers.py       the codes and the moves in a notebook that was handed in
    replay.py        whether moves solve a puzzle, and why
    marking.py       `raft-lab grade`: which moves count, and on which puzzle

`game/personal/` makes the puzzles, and `course/quiz/` lets a student play one. Finding a puzzle takes a search. So each
sheet carries its puzzles, sealed with the secret, and the grader searches again only if a seal is missing or broken.
"""
