"""The challenges: extra tasks that are judged by what happens in runs, and never by comparing them with our answer.

challenge.py        plays the runs, and shrinks the first one that does harm; start here
agents.py           runs the student's code, in the grader's sandbox if there is one
transcript.py       what has happened in a run, and its picture
python_mistakes.py  advice on mistakes in Python

The challenges themselves are in the folders of their lessons, as in `course/lessons/compaction/challenge.py`.
"""
