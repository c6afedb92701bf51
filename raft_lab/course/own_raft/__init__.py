"""The student's program, `my_raft/my_raft.py`. Cells decide the points, and this file decides what runs.

What the file imports
    handlers.py     our answers, from which its class borrows what the student has not written yet
    layers.py       what the engine needs around the student's handlers
      restarts.py   a crash keeps only what `persist` has returned
      switches.py   the switches that the student's own lines decide, and which are therefore refused
    store.py        etcd's store with the student's `change`

Keeping it
    sections.py     the tasks, each with its section in the file; start here
    text/           puts the text of an answer into its section, and runs none of the student's code
    program.py      runs a text
    keeping.py      brings each answer that has passed into the file, and loses no edit
      other_folders.py  offers to bring in the Raft of earlier homework
    lending.py      gives an answer the helpers that it uses from other tasks
    passing.py      what a verdict says about that
      excerpts.py   parts of the file as HTML, also for the last scene
    companions.py   the README, its picture and the test beside the file

Running it
    servers.py      `my_shop`, and the servers that try an answer or end at a task
      unwritten.py  what those do in place of later tasks
    stack.py        `my_etcd`, and the functions of lessons 06 and 07
    milestones.py   the run below a verdict, which shows what works for the first time
    later_lessons.py  why an answer that has passed goes wrong later

Students' files import the names in `__init__.pyi`, so those are part of saved data. Nothing here imports an exercise.
"""

import lazy_loader

__getattr__, __dir__, __all__ = lazy_loader.attach_stub(__name__, __file__)
