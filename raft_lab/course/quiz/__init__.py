"""The student's side of a quiz: a puzzle's code, typed moves, and the cell that plays them. See `grading/quiz/`."""
