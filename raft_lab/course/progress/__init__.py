"""What a student has achieved: it is kept beside the notebooks, and shown as a map. `own_raft/` runs it.

    answers.py         remembers what was checked and what has passed; start here
    folder.py          finds the folder `my_raft`, and says when there is none
    saving.py          writes and reads the files in that folder
    notebooks.py       reads saved notebooks: their headings, their passed answers, and the ticks of their labs
    earning.py         gives a tick for a story, a right guess or the reader's own move
    journal.py         keeps the way towards the tick of a drill, a shift or "Safe or not?"
      outcomes.py      reads from it how each trap went, also at the first attempt
      widget.py        is the base class of these three widgets
    outline.py         lists the lessons, with everything that can earn a tick
    places.py          links to lessons and exercises
    map.py             finds out what the map of the course says
      map_html.py      draws it, with the styles in `look.py`

The folder is for the student alone. The grader never reads it, and the map never runs the code in it.
"""

import lazy_loader

__getattr__, __dir__, __all__ = lazy_loader.attach_stub(__name__, __file__)
