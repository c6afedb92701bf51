"""What the runs that answer the lessons' questions must show. Each lesson that has such runs has an `outcomes.py` with:

- `SHOWS_THE_ANSWER`: for each question in a lab, a fact about the cluster after "Find out";
- `LAST_FRAME_ANSWERS`, if a picture asks a question: for each of those, a fact about the picture's last frame;
- `WHAT_IT_LEADS_TO`: for each function that an answer can show, where it begins, and a fact about its end;
- `WITHOUT_A_RUN`: the questions in a lab that have no run, each with the reason.
"""

from importlib import import_module
from pathlib import Path

_NAMES = sorted(path.parent.name for path in Path(__file__).parent.glob("lessons/*/outcomes.py"))
_LESSONS = {name: import_module(f"course.lessons.{name}.outcomes") for name in _NAMES}

SHOWS_THE_ANSWER = {name: fact for lesson in _LESSONS.values() for name, fact in lesson.SHOWS_THE_ANSWER.items()}
LAST_FRAME_ANSWERS = {
    name: fact for lesson in _LESSONS.values() for name, fact in getattr(lesson, "LAST_FRAME_ANSWERS", {}).items()
}
WHAT_IT_LEADS_TO = {
    (name, run): case for name, lesson in _LESSONS.items() for run, case in lesson.WHAT_IT_LEADS_TO.items()
}
WITHOUT_A_RUN = {name for lesson in _LESSONS.values() for name in lesson.WITHOUT_A_RUN}
