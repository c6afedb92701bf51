"""Make the page on which the instructor reads all written answers. It has one for each line of `written.csv`."""

from raft_lab.tools.grading.reporting.templating import rendered
from raft_lab.tools.grading.results import Results, is_written
from raft_lab.tools.grading.scores import ScoredResults
from raft_lab.tools.grading.written.markup import as_safe_html
from raft_lab.tools.grading.written.questions import our_question
from raft_lab.tools.grading.written.table import uses_of_answers

WRITTEN_PAGE = "written.html"


def written_page(results: Results) -> str:
    """Return the page as HTML, or '' if there is no written question."""
    questions = {mark.exercise: mark for result in results.results for mark in result.marks if is_written(mark)}
    if not (questions and isinstance(results, ScoredResults)):
        return ""
    return rendered(
        "written.html",
        title=results.title,
        questions=questions,
        answers=uses_of_answers(results),
        handed_in=[result for result in results.results if result.has_submission and not result.is_excused],
        our_question=our_question,
        as_safe_html=as_safe_html,
    )
