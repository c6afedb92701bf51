"""Questions that students answer in words. No check runs: the instructor reads the answers, and gives the points.

The files:

    questions.py   our questions with their model answers, and the cells that put a question into a lesson
    wording.py     keeps a reworded question out of the answers
    answers.py     the mark for a written answer, whose text submissions/written_cells.py has found
    table.py       which points and comments written.csv gives to which answer
    sheet.py       that file, as spreadsheets save it
    page.py        written.html, on which the instructor reads the answers
    markup.py      shows an answer there as it was typed
"""
