"""Questions that students answer in words. No check runs: the instructor reads the answers, and gives the points.

questions.py   our questions, and the cells that put a question into a lesson
answers.py     finds the text in a notebook, and makes its mark
"""
