"""Pictures that play a prepared story, and ask a question about it. Their scripts describe the fields of the data."""

from collections.abc import Sequence

from raft_lab.view.payload import Json
from raft_lab.view.questions import Question
from raft_lab.view.widget import Picture


def log_reading_picture(case: Json, *, question: Question | None = None) -> Picture:
    """Show the lines of a log. Each explains itself when the reader clicks it, and the right one reveals the fault.

    Args:
        case: the task, the lines and the faults.
        question: what to ask once the reader has found the clue, or None.
    """
    data = {"case": case, "question": encode_question(question) if question else None}
    text = "\n".join(f"{line['writer']} | {line['time']} {line['text']}" for line in case["lines"])
    return Picture("course/lessons/incident/static/log_reading/log_reading.js", data, text)


def mailer_picture(storyboard: Json, *, question: Question) -> Picture:
    """Show the sales of an old and a restored cluster, by revision, and which of them the mailer hears about.

    Args:
        storyboard: the sales of the old cluster, a plain restore, and one that bumps the revision.
        question: what to ask before the plain restore plays.
    """
    data = {"storyboard": storyboard, "question": encode_question(question)}
    return Picture("course/lessons/incident/static/mailer/mailer.js", data, captions_of(storyboard["plain"]["frames"]))


def encode_question(question: Question) -> Json:
    """Return a question as the script of a storyboard reads it."""
    return {"text": question.text, "answers": question.encode_options(can_run=False)}


def captions_of(frames: Sequence[Json]) -> str:
    """Return the text that replaces a storyboard where no script can run."""
    return "\n".join(f"{frame['headline']} {frame['reason']}" for frame in frames)
