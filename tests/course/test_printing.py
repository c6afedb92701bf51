"""What students print while they look for their mistake does not hide the verdict."""

import io
import logging
from contextlib import redirect_stdout

import pytest

from raft_lab.course import MAY_WRITE, REQUEST_VOTE
from raft_lab.raft.guard.printing import SHOWN, FirstLines, prints_little

pytestmark = pytest.mark.slow


class Prints(REQUEST_VOTE.base):
    def on_request_vote(self, m):
        print("asked by", m.src)


def test_a_check_shows_the_first_lines_of_what_a_handler_prints_and_says_that_there_were_more():
    printed = io.StringIO()
    with redirect_stdout(printed):
        REQUEST_VOTE.check(Prints)
        print("after it")
    lines = printed.getvalue().splitlines()
    assert len(lines) == SHOWN + 2
    assert lines[0].startswith("asked by S")
    assert lines[SHOWN:] == ["… and so on. A check calls your code thousands of times.", "after it"]


def test_few_lines_are_all_shown_however_they_are_written():
    out = io.StringIO()
    print("one", 2, sep="\n", end="", file=FirstLines(out, shown=3))
    assert out.getvalue() == "one\n2"


def test_an_answer_may_log_and_only_its_first_records_are_written(caplog, capsys):
    caplog.set_level(logging.DEBUG)

    def may_write(seen, token):
        logging.getLogger("fence").debug("token %d", token)
        return token >= (seen or 0), max(seen or 0, token)

    assert MAY_WRITE.check(may_write).passed
    assert len(caplog.records) == 10
    assert "Only the first 10 log records" in capsys.readouterr().err
    logging.getLogger("fence").debug("afterwards")
    assert caplog.messages[-1] == "afterwards"


def test_what_the_kernel_logs_during_a_check_is_not_taken_for_the_answer_s(capsys):
    with prints_little():
        for _ in range(2 * SHOWN):
            logging.getLogger().makeRecord("kernel", logging.DEBUG, logging.__file__, 1, "a message", (), None)
    assert capsys.readouterr().err == ""
