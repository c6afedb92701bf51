"""What students print while they look for their mistake appears beside the wrong step, and nowhere else."""

import io
import logging

import pytest

from raft_lab.course import MAY_WRITE, REQUEST_VOTE, FunctionExercise
from raft_lab.guard.printing import SHOWN, FirstLines
from raft_lab.guard.tracing.listing import lines_run

pytestmark = pytest.mark.slow


class Prints(REQUEST_VOTE.base):
    def on_request_vote(self, m):
        print("asked by", m.src, "in term", m.term)


def test_a_verdict_has_what_the_wrong_step_prints_and_the_check_prints_nothing(capsys):
    verdict = REQUEST_VOTE.check(Prints)
    [line] = verdict.code
    request = verdict.difference.step.event.message
    assert line.printed == f"asked by {request.src} in term {request.term}"
    assert f"prints: {line.printed}" in str(verdict)
    assert capsys.readouterr() == ("", "")


def test_without_a_step_to_show_the_first_lines_are_printed(capsys):
    def may_write(seen, token):
        print("waiting")
        return may_write(seen, token)

    assert not MAY_WRITE.check(may_write).code
    assert capsys.readouterr().out.splitlines()[SHOWN - 1 :] == [
        "waiting",
        "… and so on. A check calls your code thousands of times.",
    ]


def test_few_lines_are_all_shown_however_they_are_written():
    out = io.StringIO()
    print("one", 2, sep="\n", end="", file=FirstLines(out, shown=3))
    assert out.getvalue() == "one\n2"


def test_what_an_answer_logs_counts_as_printed(caplog):
    caplog.set_level(logging.DEBUG)

    def may_write(seen, token):
        logging.getLogger("fence").debug("token %d", token)
        return False, seen

    assert MAY_WRITE.check(may_write).code[0].printed == "token 1"
    logging.getLogger("fence").debug("afterwards")
    assert caplog.messages == ["afterwards"]


def test_a_handler_that_an_answer_adds_still_works_after_the_check(capsys):
    logger = logging.Logger("fence")

    def may_write(seen, token):
        if not logger.handlers:
            logger.addHandler(logging.StreamHandler())
        logger.warning("once")
        return False, seen

    assert [line.printed for line in MAY_WRITE.check(may_write).code if line.printed] == ["once"]
    logger.warning("afterwards")
    assert capsys.readouterr().err == "afterwards\n"


def test_the_values_of_a_loop_line_up_and_a_lambda_has_its_own_names():
    def handler():
        for number in (0, 1, 2):
            is_last = number == 2
        return max([is_last], key=lambda number: number)

    assert [line.values for line in lines_run(handler, handler)[1:]] == [
        "number = 0, then 1, then 2 → is_last = False, then False, then True",
        "is_last = True; number = True → returns True",
    ]


def test_a_verdict_lists_the_students_lines_and_none_of_a_lecturers_check():
    def lecturers_case(votes_needed):
        right = 5 // 2 + 1
        return "" if votes_needed(5) == right else "That is not a majority of five."

    def half(size):
        return size // 2

    def votes_needed(size):
        return half(size)

    exercise = FunctionExercise("votes_needed", lambda _seed: iter([lecturers_case]), right="That is a majority.")

    assert [line.function for line in exercise.check(votes_needed).code] == ["votes_needed", "half"]
