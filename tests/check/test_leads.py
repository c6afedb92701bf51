"""After a difference in a single step, `fuzz` spends its runs where that difference can do harm."""

from concurrent.futures import ProcessPoolExecutor

import pytest

from bugs.libraries import LeaseWithoutPromise
from raft_lab import Server, fuzz
from raft_lab.check.fuzz import runs
from raft_lab.check.fuzz.generation import leads
from raft_lab.check.fuzz.generation.random_run import RandomRun
from raft_lab.check.fuzz.recovery.continuation import continue_aside

pytestmark = pytest.mark.slow

FOCI = [focus for focus in vars(leads).values() if isinstance(focus, leads.Focus)]


@pytest.fixture
def no_short_searches(monkeypatch):
    monkeypatch.setattr(runs, "search_briefly", lambda _server, _size: None)


@pytest.mark.usefixtures("no_short_searches")
def test_the_lead_is_named_and_is_the_same_for_any_number_of_workers():
    report = fuzz(LeaseWithoutPromise, 4, 100, progress=False)
    assert "To find out whether the differing step does harm, 3 runs concentrated on lease reads." in str(report)
    with ProcessPoolExecutor(2) as pool:
        assert str(fuzz(LeaseWithoutPromise, 4, 100, executor=pool, progress=False)) == str(report)


def test_a_mix_that_the_user_has_chosen_is_kept():
    report = fuzz(LeaseWithoutPromise, 2, 100, mix="plain", progress=False)
    assert not report.lead
    assert "lease read answered at once" not in report.seen


def test_a_class_without_a_difference_has_no_lead():
    with pytest.raises(ValueError, match="follows a step that differs from Raft, but Server shows none"):
        fuzz(Server, mix="lead")


@pytest.mark.parametrize("focus", FOCI, ids=lambda focus: focus.subject)
def test_raft_breaks_nothing_under_any_focus_or_in_its_continuations(focus):
    run = RandomRun(focus.subject, Server, leads._combined([focus], rules_on=()))
    for loses_messages in (True, False):
        for _ in range(80):
            done, broken = run.stepper.check(run.next_action())
            assert not broken
            run.note_answers(done)
        world = run.world
        assert continue_aside(run, loses_messages).violation is None
        assert run.world is world
