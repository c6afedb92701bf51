"""`lease_report` takes durations, Leases and logs, and says which numbers it has assumed."""

import json
import re
import textwrap
from datetime import timedelta
from itertools import product

import pytest

from raft_lab.kube import can_two_work, explain, lease_report
from raft_lab.kube.election.elector import BadConfig
from raft_lab.kube.records import BadRecord
from raft_lab.tools.lease.sources import Sources
from raft_lab.tools.lease.verdicts import FAULTS

DEPLOYMENT = """\
kind: Deployment
spec:
  containers:
  - args:
    - --leader-elect
    - --node-lease-duration=40s
    - "--leader-elect-lease-duration=2m17s"
    - --leader-elect-renew-deadline=1m47s
    - --leader-elect-retry-period=26s
"""


def lease(seconds, name="billing", holder="billing-7d9", namespace="shop"):
    spec = {"holderIdentity": holder, "leaseDurationSeconds": seconds, "leaseTransitions": 412}
    return {"kind": "Lease", "metadata": {"name": name, "namespace": namespace}, "spec": spec}


def read(*given, name=""):
    """Return the three durations, and the origins of the settings that were found."""
    sources = Sources(name)
    sources.read(given)
    settings, origins, _ = sources.settle()
    return (settings.lease_duration, settings.renew_deadline, settings.retry_period), origins


def words(report):
    return " ".join(str(report).split())


@pytest.mark.parametrize(
    "given",
    [
        (137, 107, 26),
        ([137.0, 107, timedelta(seconds=26)],),
        ("137/107/26",),
        ("137 s, 107 s, 26 s\n",),
        ("2m17s", "1M47S", "26000ms"),
        ("--leader-elect-retry-period 26s --leader-elect-lease-duration=137s --leader-elect-renew-deadline=107s",),
        ("leaderElection:\n  leaseDuration: 2m17s\n  renewDeadline: 1m47s\n  retryPeriod: '26s'",),
        ("LeaseDuration: 137 * time.Second,\nRenewDeadline: time.Second*107,\nRetryPeriod:   26 * time.Second,",),
        ("LEASE_DURATION=137 RENEW_DEADLINE=107 RETRY_PERIOD=26",),
        ({"leaseDuration": "137s", "renew_deadline": 107, "RetryPeriod": "26s"},),
        (DEPLOYMENT,),
        ("leaderElection: {leaseDurationSeconds: 137, renewDeadlineSeconds: 107, retryPeriodSeconds: 26}",),
        ("usual: &usual 137s\n# leaseDuration: 60s\nleaseDuration: *usual\nrenewDeadline: 107s\nretryPeriod: 26s",),
        ("// RetryPeriod: 2 * time.Second,\nLeaseDuration: 137,\nRenewDeadline: 107,\nRetryPeriod: 26,",),
        ("env:\n- name: LEASE_DURATION\n  value: '137'\nargs:\n- --renew-deadline\n- 107s\n- --retry-period=26s",),
    ],
)
def test_durations_can_be_spelled_in_many_ways(given):
    durations, origins = read(*given)
    assert durations == (137, 107, 26)
    assert list(origins.values()) == ["given"] * 3


@pytest.mark.parametrize(
    ("seconds", "durations"), [(15, (15, 10, 2)), (137, (137, 107, 26)), (60, (60, 10, 2)), (5, (5, 3, 1))]
)
def test_a_lease_has_only_one_of_the_three(seconds, durations):
    assert read(lease(seconds)) == read(json.dumps(lease(seconds))) == (durations, {"lease_duration": "from the Lease"})


@pytest.mark.slow
def test_the_report_marks_what_it_has_assumed():
    text = words(lease_report(lease(15), renew_deadline=10, retry_period="1s"))
    assert text.startswith("LeaseDuration 15 s (from the Lease), RenewDeadline 10 s (given), RetryPeriod 1 s (given)")
    assert "It has changed hands 412 times." in text
    assert "Assumed: ReleaseOnCancel is off, requests time out after 5 s and the work stops at once" in text


@pytest.mark.slow
@pytest.mark.parametrize("given", [lease(15), "15 10", "failed to renew lease shop/billing: EOF"])
def test_without_all_durations_the_report_only_says_what_to_pass(given):
    report = lease_report(given, release_on_cancel=True)

    assert "`--retry-period`, `--request-timeout` and `--time-to-stop`." in words(report)
    assert "<code>retry_period</code>" in report._repr_html_()
    assert not re.search("too long|to spare|survive|takeover|Two pods", words(report) + report._repr_html_())


@pytest.mark.slow
def test_a_scheduler_is_not_reassured_until_its_last_setting_is_known():
    known = {"request_timeout": 5, "time_to_stop": 0}
    undecided = lease_report(15, 10, 2, **known)

    assert not re.search("Never|to spare", words(undecided) + undecided._repr_html_())
    assert "For a verdict, pass `--[no-]release-on-cancel`." in words(undecided)
    assert "one network cut Yes" in words(lease_report(15, 10, 2, release_on_cancel=True, **known))
    assert "one network cut Never" in words(lease_report(15, 10, 2, release_on_cancel=False, **known))


@pytest.mark.sample(1)
@pytest.mark.slow
@pytest.mark.parametrize("known", [{}, {"release_on_cancel": True}, {"time_to_stop": 4}, {"request_timeout": 5}])
def test_a_verdict_holds_for_other_values_of_the_assumed_settings(known):
    verdicts = re.findall(r"^  (\w.*?)  +(Yes|Never) ", str(lease_report(15, 10, 2, **known)), re.MULTILINE)
    values = {"release_on_cancel": (False, True), "request_timeout": (0, 1), "time_to_stop": (0, 9)}
    values |= {setting: (value,) for setting, value in known.items()}

    assert verdicts
    for (fault, verdict), chosen in product(verdicts, product(*values.values())):
        answer = can_two_work(15, 10, 2, **dict(zip(values, chosen, strict=True)), **FAULTS[fault])
        assert answer.possible is (verdict == "Yes")


@pytest.mark.slow
def test_a_given_duration_wins_and_the_other_one_is_named():
    assert "uses 20 s for LeaseDuration, not 15 s (from the Lease)" in words(lease_report(20, lease(15)))


def test_an_annotation_sets_nothing():
    annotated = lease(15) | {"metadata": {"annotations": {"note": "we tried retryPeriod: 1s"}}}
    assert read(json.dumps(annotated))[1] == {"lease_duration": "from the Lease"}


RECORD = {"holderIdentity": "pod-a", "leaseDurationSeconds": 10, "leaderTransitions": 0}
LEADER = "control-plane.alpha.kubernetes.io/leader"


@pytest.mark.parametrize(
    "text",
    [
        f"{LEADER}: '{json.dumps(RECORD, indent=4)}'",  # as in the talk
        f"{LEADER}: '{json.dumps(RECORD)}'",
        f"{LEADER}: |\n{textwrap.indent(json.dumps(RECORD, indent=2), '  ')}",
        f"{LEADER}: |\n  {json.dumps(RECORD)}",
        json.dumps({"metadata": {"annotations": {LEADER: json.dumps(RECORD)}}}, indent=2),
        json.dumps(RECORD, indent=2),
    ],
    ids=["quoted lines", "quoted", "block of lines", "block", "object", "record"],
)
def test_a_text_means_the_same_in_a_file(text, tmp_path):
    file = tmp_path / "annotation.txt"
    file.write_text(text)
    for given in (text, file):
        report = lease_report(given)
        assert report.settings.lease_duration == 10
        assert "The holder of the lease is pod-a" in words(report)
        assert explain(given).record.holder_identity == "pod-a"
    assert str(lease_report(file)) == str(lease_report(text))


def test_a_manifest_shows_release_on_cancel():
    assert read("leaderElection:\n  releaseOnCancel: true")[1] == {"release_on_cancel": "given"}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("text", "remark"),
    [
        ("leaseDuration: {{ .Values.lease }}\nretryPeriod: 5s", "no usable value for LeaseDuration"),
        ("--leader-elect=false --leader-elect-lease-duration=15s", "only if you switch it on"),
    ],
)
def test_a_setting_that_has_no_effect_is_named(text, remark):
    assert remark in words(lease_report(text))


def test_a_released_lease_does_not_show_its_duration():
    assert read(lease(1, holder="")) == ((15, 10, 2), {"release_on_cancel": "from the Lease"})


def test_of_a_list_with_different_durations_one_lease_must_be_chosen():
    listed = {"items": [lease(15), lease(60, "mail"), lease(40, "node-a", namespace="kube-node-lease")]}
    with pytest.raises(BadRecord, match=r"shop/billing \(15 s\) and shop/mail \(60 s\)\. Choose one"):
        read(listed)
    with pytest.raises(BadRecord, match="only shows that a node is alive"):
        read(listed, name="node-a")
    assert read(listed, name="mail")[0] == read(listed, name="shop/mail")[0] == (60, 10, 2)


@pytest.mark.parametrize(
    ("given", "error", "why"),
    [
        ((2, 10, 15), BadConfig, "leaseDuration must be greater than renewDeadline"),
        ((15, 10, 9), BadConfig, "JitterFactor"),
        (("15s 10s 1ms",), BadConfig, "10,000 times"),
        (("2m 17s",), ValueError, "Write 2m17s"),
        (("leaseDuration: 1,5s",), BadRecord, "no usable value for LeaseDuration"),
        (("a:\n  leaseDuration: 60s\nb:\n  leaseDuration: 30s",), BadRecord, "LeaseDuration to 60 s and 30 s"),
        ((15, 10, 0), BadConfig, "greater than zero"),
        (("900ms 600ms 100ms",), BadConfig, "whole seconds"),
        (("15 10 2,5",), ValueError, "there are 4 durations"),
        (("15 -10 2",), ValueError, "'-10' is not a duration"),
        ((float("nan"),), ValueError, "not a duration"),
        ((True,), ValueError, "not a duration"),
        (("25h",), ValueError, "24 hours"),
        (("fifteen",), BadRecord, "No settings, no Lease and no lines of a leader elector"),
        (("",), BadRecord, "Pass durations such as 15 10 2"),
    ],
)
def test_unusable_input_is_refused_with_its_cause(given, error, why):
    with pytest.raises(error, match=why):
        lease_report(*given)


@pytest.mark.slow
def test_the_usual_durations_get_three_answers():
    report = lease_report(15, 10, 2)

    assert report.outages == {"refuses": (8, 10), "stalls": (10, 12), "drops": (5, 7)}
    assert "If requests time out after 5 s, the leader survives any outage of the API server under 5 s" in words(report)
    assert "A takeover takes 13 to 23.8 s after a crash." in words(report)
    assert {fault: answer.possible for fault, answer in report.overlaps.items()} == {
        "one network cut": False,
        "two network cuts": True,
        "a long pause": True,
        "one cut, with ReleaseOnCancel": True,
        "one cut, with no request timeout": True,
    }
    assert can_two_work(15, 10, 2, cuts=1).reason in words(report)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("options", "is_unsafe"),
    [({"time_to_stop": 2}, False), ({"time_to_stop": 4}, True), ({"release_on_cancel": True}, True)],
)
def test_a_slow_shutdown_or_a_release_uses_up_the_three_spare_seconds(options, is_unsafe):
    assert lease_report(15, 10, 2, **options).overlaps["one network cut"].possible is is_unsafe


@pytest.mark.slow
@pytest.mark.parametrize(
    ("time_to_stop", "margin"), [(0, "3 s to spare"), (3, "no time to spare"), (4, "1 s too long")]
)
def test_the_text_says_how_much_time_is_left(time_to_stop, margin):
    assert margin in words(
        lease_report(15, 10, 2, release_on_cancel=False, request_timeout=5, time_to_stop=time_to_stop)
    )


@pytest.mark.slow
def test_both_together_need_no_fault():
    report = lease_report(15, 10, 2, release_on_cancel=True, time_to_stop=4)
    assert report.after_stop == (0, 4.4)
    assert "Two pods can work at once after an orderly stop" in words(report)


@pytest.mark.slow
def test_names_cannot_inject_html_or_control_characters():
    report = lease_report(lease(15, name="<img src=x>", holder="\x1b[2J<b>"))
    assert "<img" not in report._repr_html_()
    assert "\x1b" not in str(report)


OLD_ELECTOR = (
    "E0504 10:12:30.100200       1 leaderelection.go:318] err: Operation cannot be fulfilled on endpoints "
    '"billing": the object has been modified; please apply your changes to the latest version and try again\n'
)
LOCK = {"kind": "Lease", "metadata": {"name": "billing"}, "spec": {"holderIdentity": "a", "leaseDurationSeconds": 30}}


def test_an_empty_log_is_named_and_the_rest_is_used(tmp_path):
    log = tmp_path / "new-pod.log"
    log.touch()
    sources = Sources()
    sources.read([log, LOCK])
    assert sources.settle()[0].lease_duration == 30
    assert any(log.name in remark for remark in sources.remarks)


@pytest.mark.parametrize(
    ("other", "lines"),
    [(LOCK, 1), (json.dumps(LOCK), 1), (30, 1), (LOCK, 20)],
    ids=["dict", "text", "duration", "too long for a manifest"],
)
def test_a_log_without_known_lines_is_named_and_the_rest_is_used(tmp_path, monkeypatch, other, lines):
    monkeypatch.setattr("raft_lab.tools.lease.sources.MAX_TEXT_CHARS", 2_000)
    log = tmp_path / "old-elector.log"
    log.write_text(OLD_ELECTOR * lines, encoding="utf-8")
    for given in ([log, other], [other, log]):
        sources = Sources()
        sources.read(given)
        assert sources.settle()[0].lease_duration == 30
        assert any(log.name in remark for remark in sources.remarks)
    with pytest.raises(BadRecord, match=r"old-elector\.log"):
        lease_report(log, log)


@pytest.mark.parametrize(
    "given",
    [
        '{"lease_id": "database/creds/app/x7", "lease_duration": 3600, "renewable": true}',
        "agent --cluster-lease-duration=40s --heartbeat-lease-duration=40s --dhcp-lease-duration=1h",
    ],
)
def test_the_duration_of_another_kind_of_lease_is_not_the_elections(given):
    assert lease_report(given, retry_period=2).origins["lease_duration"] == "assumed"
