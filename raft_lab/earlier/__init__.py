"""What only earlier versions' notebooks, imports and commands need. You can skip this folder.

Students keep their notebooks, and instructors their scripts, so all of this must keep working.

    names.py         old import paths and old names of scenes
    engine.py        the methods of version 1.7 with which old share lines are repeated
    scenes/, runs/   scenes and runs that no lesson shows any more, under the names of their modules in `course/`
    predictions/     questions that no lesson asks any more
    timeouts.py      the slider that lesson 01 once had
    static/          the scripts of retired pictures, under the paths that they had in `view/static/`
    cells.toml       the drafts and solutions of earlier editions, which the grader must recognize
    copy.json        the fingerprints of the files that version 1.2 copied for a reader, so that we can renew them
    grade_options/   `raft-lab grade SUBMISSIONS --out …`, without an assignment's folder
"""
