"""With client-go's option Recovery, a leader that cannot renew goes on. The lines follow the source of 0.38."""

import pytest

from raft_lab.kube import lease_report
from raft_lab.tools.lease.verdicts import is_safe

pytestmark = pytest.mark.slow

TOOK = '"Successfully acquired lease"'
FAILED = '"Failed to renew lease" err="context deadline exceeded"'
RECOVERS = '"Attempting to recover leader lease..."'
RECOVERED = '"Successfully recovered lease"'
TAKEN = ['"Lease lock changed holder" holder="b"', '"Giving up on recovering leader lease"']
STOPPED = '"Stopped attempting to recover leader lease" err="context canceled"'
SAFE = {"release_on_cancel": False, "request_timeout": 5, "time_to_stop": 0}


def log(*messages, lease="shop/billing"):
    """Return a log in which line 1 is from 09:30:01, line 2 from 09:30:02, and so on."""
    return "".join(
        f'I0107 09:30:{second:02}.000000       1 leaderelection.go:447] {message} lock="{lease}"\n'
        for second, message in enumerate(messages, start=1)
    )


def said(what, line):
    return f"The program {what} at Jan 07 09:30:{line:02} (line {line})."


@pytest.mark.parametrize(
    ("messages", "outcome"),
    [
        ([RECOVERED], said("led shop/billing again", 4)),
        ([], said("began trying to recover shop/billing", 3)),
        (
            [*TAKEN, STOPPED],
            f"{said('saw that another pod had taken shop/billing', 4)} "
            + said("stopped trying to recover shop/billing", 6),
        ),
    ],
)
def test_the_summary_says_when_the_pod_stopped_leading_and_what_came_of_it(messages, outcome):
    [story] = lease_report(log(TOOK, FAILED, RECOVERS, *messages)).stories
    assert story.summary == f"{said('stopped leading shop/billing', 2)} {outcome}"
    assert (len(story.events), story.nearby) == (3 + len(messages), ())


def test_an_earlier_recovery_does_not_hide_the_last_loss():
    [story] = lease_report(log(FAILED, RECOVERS, RECOVERED, FAILED)).stories
    assert story.summary.endswith("(line 4, one of at least 2 such lines).")


def test_an_orderly_stop_hides_no_recovery_and_is_not_counted_as_a_loss():
    canceled = '"Failed to renew lease" err="context canceled"'
    [story] = lease_report(log(TOOK, FAILED, RECOVERS, RECOVERED, canceled)).stories
    assert story.summary == (
        f"{said('stopped leading shop/billing', 2)} {said('led shop/billing again', 4)} "
        f'{said("stopped leading shop/billing", 5)} That line says "context canceled", as in an orderly stop.'
    )


def test_recoveries_before_the_last_loss_are_counted():
    [story] = lease_report(log(*[FAILED, RECOVERS, RECOVERED] * 2, FAILED, RECOVERS, *TAKEN)).stories
    assert "led shop/billing again at Jan 07 09:30:06 (line 6, one of at least 2 such lines)" in story.summary


def test_a_closed_gate_and_a_new_holder_are_explained():
    refused = 'E0107 09:30:09.000000 1 controller.go:1] "Reconciler error" err="write gate is closed: not leading"'
    text = str(lease_report(log(FAILED, RECOVERS, *TAKEN) + refused))
    assert 'In general, "write gate is closed" means' in text
    assert 'In general, "changed holder" means' in text


@pytest.mark.parametrize(
    ("code", "is_set"),
    [
        ("Recovery: opts.Recovery,", True),
        ("Recovery:    &le.RecoveryConfig{},", True),
        ('Name: "https://a", Recovery: recovery(),', True),
        ("config.Recovery = nilOrRecovery", True),
        ("Recovery:    nil,", False),
        ("config.Recovery = nil", False),
        ("// Recovery: &leaderelection.RecoveryConfig{},", False),
        ("/*\nRecovery: &leaderelection.RecoveryConfig{},\n*/", False),
        ("if config.Recovery == other {", False),
    ],
)
def test_go_code_gets_a_verdict_unless_it_sets_recovery(code, is_set):
    report = lease_report(f"LeaseDuration: 15 * time.Second,\n{code}\n", 15, 10, 2, **SAFE)
    assert is_safe(report.settings, report.origins, report.overlaps) is (None if is_set else True)


def test_the_recovery_of_one_lease_says_nothing_about_another():
    text = log(FAILED, lease="shop/mail") + log(FAILED, RECOVERS, RECOVERED)
    assert said("gave up renewing shop/mail", 1) in lease_report(text).stories[0].summary
    assert lease_report(text, name="mail").overlaps


def test_the_end_of_a_long_recovery_is_quoted():
    errors = [f'"Error retrieving lease lock" err="{error}"' for error in ("EOF", "refused", "reset", "late", "busy")]
    assert RECOVERED in str(lease_report(log(TOOK, *errors, FAILED, RECOVERS, *errors[:3], RECOVERED)))


@pytest.mark.parametrize(
    "given",
    [
        log(RECOVERED),
        log('"Failed to renew lease" err="lease changed hands or was deleted"'),
        "LeaseDuration: 15 * time.Second,\nRecovery: &leaderelection.RecoveryConfig{},\n",
    ],
)
def test_safe_durations_get_no_all_clear_if_the_work_may_go_on(given):
    report = lease_report(given, 15, 10, 2, **SAFE)
    assert (report.has_recovery, report.outages, report.overlaps) == (True, {}, {})
    assert is_safe(report.settings, report.origins, report.overlaps) is None
    assert "uses Recovery" in report._repr_html_()
    assert "A takeover takes 13 to 23.8 s" in str(report)


@pytest.mark.parametrize("releases", [False, True])
def test_a_report_on_releases_answers_for_both_versions(releases):
    text = " ".join(str(lease_report(15, 10, 2, release_on_cancel=releases)).split())
    assert ("Before client-go 0.38" in text, "Since 0.38" in text) == (releases, releases)
