"""A report says the same in a file, in a narrow terminal, in a notebook and on its page."""

import html
import re
import sys
from pathlib import Path

import pytest

from raft_lab import replay
from raft_lab.kube import lease_report

WIPED = Path(__file__).parents[1] / "replay" / "etcd_clusters" / "wiped.3.5-json.log.gz"


def words_of(text):
    return re.findall(r"\w+|[!✗✓?]", text)


@pytest.mark.slow
@pytest.mark.parametrize("columns", [60, 80])
def test_a_report_fits_a_narrow_terminal(monkeypatch, columns):
    run = replay(WIPED)
    monkeypatch.setenv("COLUMNS", str(columns))
    in_a_file = str(run)
    monkeypatch.setattr(sys.stdout, "isatty", lambda: True)
    in_a_terminal = str(run)

    assert max(map(len, in_a_terminal.splitlines())) <= columns < max(map(len, in_a_file.splitlines()))
    assert in_a_terminal.split() == in_a_file.split()


@pytest.mark.slow
def test_a_text_goes_below_its_label_if_there_is_little_room_beside_it(monkeypatch):
    monkeypatch.setenv("COLUMNS", "60")
    monkeypatch.setattr(sys.stdout, "isatty", lambda: True)
    report = str(lease_report("2025-02-01T09:00:01Z failed to renew lease shop/mail: context canceled\n", "15/10/2"))

    assert "09:00:01Z\n      failed to renew lease shop/mail: context canceled\n" in report
    assert re.search(r"a long pause +Yes\n      After", report)


@pytest.mark.slow
def test_the_card_has_the_words_and_signs_of_the_text():
    run = replay(WIPED)
    card = html.unescape(re.sub("<[^>]+>", " ", run._repr_html_()))
    assert words_of(card) == words_of(str(run))


def test_the_card_shows_markup_in_a_log_as_text(tmp_path):
    (tmp_path / "a&b.log").write_text(
        "2024/02/01 09:00:01 [INFO] raft: Node at 10.0.0.1:8300 [Candidate] entering Candidate state in term 3\n"
        "2024/02/01 09:00:02 [ERR] agent: the proxy answered <h1>Bad Gateway</h1>\n"
    )
    card = replay(tmp_path)._repr_html_()
    assert "answered &lt;h1&gt;Bad " in card
    assert "<h1>" not in card
    assert "a&amp;b.log" in card
    assert "a&b.log" not in card


@pytest.mark.slow
def test_the_page_shows_the_card_until_the_user_replaces_the_account(tmp_path):
    run = replay(WIPED)
    lab = run.lab()
    assert run._repr_html_() in lab.save_html(tmp_path / "card.html").read_text(encoding="utf-8")

    lab.account = "Our outage on Monday"
    page = lab.save_html(tmp_path / "own.html").read_text(encoding="utf-8")
    assert "Our outage on Monday" in page
    assert run._repr_html_() not in page
