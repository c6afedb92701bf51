"""Every statement about an excerpt is still true for the whole recording."""

import re
from functools import cache
from pathlib import Path

import pytest

from raft_lab import replay
from raft_lab.tools.replay import ReplayError
from repetitions import batches
from replay.excerpting import RECORDINGS, Excerpt, excerpt_for, recording_at
from replay.fact_checking import false_statements
from replay.hashicorp_samples import samples

pytestmark = pytest.mark.slow

EXCERPTS = 3000
# These seeds have found bugs.
ONCE_FALSE = (
    5,
    195,
    729,
    781,
    1023,
    1080,
    2120,
    3011,
    3706,
    4640,
    4818,
    4891,
    5276,
    5553,
    6673,
    100185,
    102521,
    102599,
    103269,
    104461,
)


def report_on(excerpt: Excerpt, folder: Path) -> str:
    try:
        return str(replay(excerpt.save(folder)))
    except ReplayError as refusal:  # it quotes lines, too
        return str(refusal)


@cache
def rules_broken_in(recording: Path) -> set[str]:
    whole = replay(recording)
    return {problem.invariant for run in (whole, *whole.others) for problem in run.violations}


def rules_broken_only_in(report: str, seed: int) -> list[str]:
    """Return the rules that get a ✗ in the report on an excerpt, but not in its whole recording."""
    recording = RECORDINGS[seed % len(RECORDINGS)]
    return [rule for rule in re.findall("✗ (.*?) is broken", report) if rule not in rules_broken_in(recording)]


@pytest.mark.at_night(10)
@pytest.mark.parametrize("seeds", [ONCE_FALSE, *batches(EXCERPTS, size=len(RECORDINGS), always=0)])
def test_every_statement_about_an_excerpt_is_true_for_the_whole(seeds, tmp_path):
    for seed in seeds:
        excerpt = excerpt_for(seed)
        report = report_on(excerpt, tmp_path)
        assert false_statements(report, excerpt) == [], f"seed {seed}, saved in {tmp_path}:\n{report}"
        assert rules_broken_only_in(report, seed) == [], f"seed {seed}:\n{report}"


def test_the_raw_lines_show_the_leaders_that_the_servers_named_when_they_were_asked():
    for sample in samples().values():
        assert set(sample.leaders.items()) <= recording_at(sample.path).reigns


@pytest.fixture(scope="module")
def lone_leader(tmp_path_factory: pytest.TempPathFactory) -> tuple[Excerpt, str]:
    """Return the log of a leader whose followers were killed, and the report on it."""
    whole = recording_at(samples()["followers-killed.library-text"].path)
    [(_, leader)] = whole.reigns
    excerpt = Excerpt(whole, {"pasted.log": [line for line in whole.lines if line.member == leader]}, has_prefixes=True)
    report = report_on(excerpt, tmp_path_factory.mktemp("excerpt"))
    assert false_statements(report, excerpt) == []
    return excerpt, report


@pytest.mark.parametrize(
    ("true", "false", "reason"),
    [
        (r"Term 2:", "Term 3:", "did not lead"),
        (r"Term 2: \S+", "Term 2: stranger", "unknown member"),
        (r"has lines of [^)]+", "has lines of 192.0.2.9:8300", "wrong writer"),
        (r"(line \d+), \d\d:", r"\1, 07:", "wrong time"),
        (r"stepping down", "shutting down", "not the words of that line"),
        (r", stepping down", "", "not the words of that line"),
        (r"(\d+) such lines", r"1\1 such lines", "too many lines"),
        (r"rose from \d+", "rose from 1", "wrong term"),
        (r"such lines, variously with ", "such lines, variously with 192.0.2.9:8300, ", "wrong peer"),
        (r"is about \S+", "is about 7 files.", "wrong number of files"),
        (r"(?m)^!", " ", "no line is marked"),
        (r"\Z", "\nThe cluster had no majority.", "unknown form"),
        (r"\Z", "\n✓ No trouble was found in these logs.", "a named member has no log"),
        (r"\Z", "\n✗ Terms Only Grow is broken: srv1 went back from term 2 to term 0. (line 1)", "no member lost"),
        (r"\Z", '\nIn general: "bad certificate" is a refusal.', "explains no quotation"),
        (r"\Z", '\nIn general: "stepping down" means that srv1 was cut off.', "names a member"),
        (r"\Z", '\nIn general: "stepping down" needs a peers.json.', "needless repair"),
    ],
)
def test_a_false_statement_is_noticed(true, false, reason, lone_leader):
    excerpt, report = lone_leader
    found = false_statements(re.sub(true, false, report), excerpt)
    assert any(statement.startswith(reason) for statement in found), found
