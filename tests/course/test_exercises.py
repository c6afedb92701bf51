"""Each mistake in an exercise is told by what it breaks."""

import pytest

from course.answer_cells import verdict_on
from course.test_bank import ALL_WRONG
from raft_lab.course.declarations.graded import GRADED

pytestmark = pytest.mark.slow

MORE_MISTAKES = {
    "looks only at the index": GRADED["append-entries"].solution.replace(
        "not self.log.matches(m.prev_log_index, m.prev_log_term)", "m.prev_log_index > self.log.last_index"
    ),
    "says nothing": GRADED["append-entries"].solution.replace("self.acknowledge(m, True, last_new)", ""),
    "takes the first server": "return servers[0]",
}
IN_CI = [
    ("append-entries", "looks only at the index", "Log Matching is broken"),
    ("append-entries", "acknowledges its own tail", "The reply's match_index should be 0; your reply has match_index"),
    ("has-quorum", "one pot (46)", "Election Safety is broken"),
    ("has-quorum", "learners, too", "Election Safety is broken"),
    ("has-quorum", "half is enough", "without a majority of S1, S2, S3 and S4"),
    ("answer-reads", "the round after", "with your code, the client gets no reply yet"),
]
AT_NIGHT = [
    ("append-entries", "truncates always (22)", "Commit Rule is broken"),
    ("append-entries", "appends again", "is broken"),
    ("append-entries", "never deletes (23)", "State Machine Safety is broken"),
    ("append-entries", "obeys old leaders (25)", "is broken"),
    ("append-entries", "says nothing", "your code sends nothing"),
    ("install-snapshot", "goes back in time (43)", "commit_index went back"),
    ("install-snapshot", "drops the tail (41)", "with the same index and term, it keeps the later entries"),
    ("install-snapshot", "keeps any tail (42)", "Log Terms is broken"),
    ("install-snapshot", "forgets the state machine", "State Is the Fold is broken"),
    ("has-quorum", "takes the first server", "Your code failed"),
    ("answer-reads", "at once (53)", "Fresh Reads is broken"),
    ("answer-reads", "without a commit of its own (54)", "Fresh Reads is broken"),
    ("answer-reads", "anybody", "Fresh Reads is broken"),
]


@pytest.mark.parametrize(
    ("name", "title", "said"), [*IN_CI, *(pytest.param(*one, marks=pytest.mark.nightly) for one in AT_NIGHT)]
)
def test_a_mistake_gets_no_points_and_is_told(name: str, title: str, said: str) -> None:
    verdict = verdict_on(name, (ALL_WRONG[name] | MORE_MISTAKES)[title])

    assert (verdict.passed, verdict.points) == (False, 0)
    assert said in str(verdict)
