"""The style sheets of the rehearsals. They need only a small part of the lab's."""

from raft_lab.view.assets import STATIC

_SHEETS = ("frame/theme.css", "quiz/quiz.css", "rehearsals/prediction_strip.css", "rehearsals/rehearsals.css")
REHEARSAL_STYLE = "\n".join((STATIC / sheet).read_text(encoding="utf-8") for sheet in _SHEETS)
INCIDENT_STYLE = REHEARSAL_STYLE + (STATIC / "rehearsals" / "incidents.css").read_text(encoding="utf-8")
