"""The student's side of a quiz: the code that carries a puzzle, and the cell that plays it. See `grading/quiz/`."""
