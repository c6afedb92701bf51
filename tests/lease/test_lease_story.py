"""A controller's log says when a lease was lost, and the report gives only the reasons that its lines prove.

The files in client_go_logs/ are from client-go 0.32.3, in `python -m benchmarks.client_go`. Their Lease was renamed.
"""

from pathlib import Path

import pytest

from raft_lab.kube import lease_report
from raft_lab.tools.lease.sources import Sources
from raft_lab.tools.lease.story import story_of

LOGS = Path(__file__).with_name("client_go_logs")
TOOK = "successfully acquired lease shop/billing"
GAVE_UP = "failed to renew lease shop/billing: timed out waiting for the condition"
FAILED = "error retrieving resource lock shop/billing: "


def log(*lines):
    """Return a log in klog's format, from pairs of a time and a message."""
    return "\n".join(f"I0412 {time}.000000       1 leaderelection.go:260] {message}" for time, message in lines)


def read(given, name=""):
    sources = Sources(name)
    sources.read([given])
    settings, origins, _ = sources.settle()
    [found] = sources.logs
    return story_of(found, settings.renew_deadline), settings, origins


@pytest.mark.parametrize(
    ("file", "when", "why"),
    [
        ("refused", "Dec 27 00:00:53", "Just before, the connection to the API server was refused."),
        ("stalled", "Dec 27 00:01:01", "Just before, a request to the API server timed out."),
        ("late-reply", "Dec 27 00:00:21", "Another pod may have taken it."),
        ("paused", "Dec 26 23:59:58", "do not show why."),  # its one error blames the rate limiter
    ],
)
def test_real_logs_give_the_time_and_the_cause(file, when, why):
    story, _, _ = read(LOGS / f"{file}.log")
    assert story.summary.startswith(f"The program gave up renewing default/billing at {when}.")
    assert why in story.summary
    assert story.events[1].sentence == "It took default/billing."


def test_the_rate_limiters_error_is_put_in_its_place():
    assert "may only mean that the time had run out" in read(LOGS / "paused.log")[0].summary


def test_a_failed_release_has_a_cause_and_a_delay():
    sentence = read(LOGS / "cut-with-release.log")[0].events[-1].sentence
    assert "timed out. That was 2.0 s after the loss" in sentence


def test_a_pod_on_standby_names_the_last_holder_that_it_saw():
    held = "lock is held by billing-b and has not yet expired"
    [event] = read(log(("09:31:10", held), ("09:32:40", held)))[0].events
    assert (event.time, event.error) == ("Apr 12 09:32:40", f"line 2: {held}")


def test_a_real_log_shows_the_request_timeout_and_release_on_cancel():
    _, settings, origins = read(LOGS / "cut-with-release.log")
    assert origins == {"request_timeout": "from the log", "release_on_cancel": "from the log"}
    assert (settings.request_timeout, settings.release_on_cancel, settings.renew_deadline) == (2, True, 4)


@pytest.mark.parametrize(
    ("query", "timeout", "lease"),
    [("", 0, 15), ("?timeout=5s", 5, 15), ("?timeout=10s", 10, 15), ("?timeout=1m47s", 107, 137)],
)
def test_the_url_of_a_request_shows_its_timeout(query, timeout, lease):
    _, settings, _ = read(log(("09:31:12", f'{FAILED}Get "https://192.0.2.1/x/leases/billing{query}": EOF')))
    assert (settings.request_timeout, settings.lease_duration) == (timeout, lease)


def test_a_url_without_a_timeout_is_only_a_hint():
    report = lease_report(log(("09:31:12", f'{FAILED}Get "https://192.0.2.1/x/leases/billing": EOF')))

    assert report.origins["request_timeout"] == "assumed"
    assert "If requests have no timeout, one network cut is enough" in str(report)
    assert report.overlaps["one cut, with the usual timeout"].possible is False


@pytest.mark.parametrize(
    ("error", "cause"),
    [
        ('failed calling webhook "policy": dial tcp 192.0.2.4:443: connect: connection refused', "admission webhook"),
        ("dial tcp: lookup api on 192.0.2.53:53: read: connection refused", "could not look up"),
        ("proxyconnect tcp: dial tcp 192.0.2.8:3128: connect: connection refused", "its proxy"),
        ("rpc error: code = Unavailable desc = connection refused", "internal error"),
        ("forbidden: unable to create new content in namespace shop because it is being terminated", "being deleted"),
    ],
)
def test_an_error_that_quotes_another_one_names_the_right_cause(error, cause):
    assert cause in read(log(("09:31:10", FAILED + error), ("09:31:12", GAVE_UP)))[0].summary


@pytest.mark.parametrize(
    "prefix", ["[pod/{}/manager] ", "{} manager ", "shop {} manager ", "{}  | ", "Apr 12 09:31:12 {} k3s[81]: "]
)
def test_the_lines_of_another_pod_are_not_the_cause(prefix):
    lines = [
        prefix.format("billing-b") + log(("09:31:10", "lock is held by billing-a and has not yet expired")),
        prefix.format("billing-a") + log(("09:31:12", GAVE_UP)),
    ]
    report = lease_report("\n".join(lines))

    assert str(report).startswith("billing-a: The program gave up renewing")
    assert "do not show why" in report.stories[1].summary


def test_a_url_that_was_cut_off_shows_nothing():
    assert read(log(("09:31:12", f'{FAILED}Get "https://192.0.2.1/x/leases/bill')))[2] == {}


def test_flags_in_a_log_give_its_durations():
    _, settings, origins = read(log(("07:00:00", 'FLAG: --leader-elect-lease-duration="1m0s"'), ("07:00:18", TOOK)))
    assert (settings.lease_duration, origins) == (60, {"lease_duration": "from the log"})


def test_the_lease_of_a_token_is_not_that_of_the_election():
    assert read(log(("07:00:00", "renewed a token, lease_duration=3600"), ("07:00:18", TOOK)))[2] == {}


def test_an_old_error_is_not_the_cause():
    story, _, _ = read(log(("07:00:18", TOOK), ("08:00:00", f"{FAILED}Unauthorized"), ("09:31:12", GAVE_UP)))
    assert "do not show why" in story.summary
    assert "did not accept the pod's credentials" in story.events[1].sentence


def test_the_error_of_another_lease_is_not_the_cause():
    text = log(("09:31:10", "error retrieving resource lock shop/mail: Unauthorized"), ("09:31:12", GAVE_UP))
    assert "do not show why" in read(text)[0].summary
    assert [event.number for event in read(text, name="billing")[0].events] == [2]


def test_a_log_of_k3s_points_to_the_lines_of_etcd():
    of_etcd = '{"level":"warn","caller":"etcdserver/util.go:170","msg":"apply request took too long"}'
    coverage = read(f"{of_etcd}\n{log(('09:31:12', GAVE_UP))}")[0].coverage
    assert "1 of 2" in coverage
    assert "raft-lab replay" in coverage


def test_a_log_with_the_newest_line_first_tells_the_same_story():
    text = (LOGS / "refused.log").read_text(encoding="utf-8")
    story, upside_down = read(text)[0], read("\n".join(reversed(text.splitlines())))[0]

    assert upside_down.summary == story.summary
    assert [event.sentence for event in upside_down.events] == [event.sentence for event in story.events]
    assert "from the bottom up" in upside_down.coverage


def test_a_pod_that_never_leads_learns_why():
    denied = f'{FAILED}leases.coordination.k8s.io "billing" is forbidden: User "shop" cannot get resource "leases"'
    assert read(log(("07:00:01", denied)))[0].summary.endswith("But the pod lacked permission.")


def test_a_log_without_a_loss_points_to_the_earlier_one():
    assert "kubectl logs --previous" in str(lease_report(log(("07:00:18", TOOK))))


def test_words_in_a_stack_trace_are_no_cause():
    error = f'{{"msg":"{FAILED}strange","stacktrace":"wait.PollUntilContextTimeout"}}'
    assert read(f"{error}\n{GAVE_UP}")[0].summary.endswith("in line 2. Just before, a request failed.")


def test_a_verbose_log_proves_a_takeover():
    held = "lock is held by billing-b and has not yet expired"
    assert read(log(("09:31:10", held), ("09:31:12", GAVE_UP)))[0].summary.endswith("Another pod had taken it.")


def test_a_stop_is_no_loss_and_the_programs_own_words_prove_none():
    canceled = "failed to renew lease shop/billing: context canceled"
    stopped, _, _ = read(log(("07:00:18", TOOK), ("09:31:12", canceled), ("09:31:12", "leader election lost")))
    reported, _, _ = read(log(("07:00:18", TOOK), ("09:31:12", "leader election lost")))

    assert "told to stop" in stopped.events[-1].sentence
    assert "told to stop" in stopped.summary
    assert "also write this when they are asked to stop" in reported.summary


def test_a_report_counts_each_loss_once_and_names_what_it_leaves_out(tmp_path):
    one_term = [("07:00:18", TOOK), ("09:31:12", GAVE_UP), ("09:31:12", "leader election lost")]
    (tmp_path / "billing.log").write_text(log(*one_term * 7), encoding="utf-8")
    (tmp_path / "other.log").write_text("hello\n", encoding="utf-8")
    (tmp_path / "empty.log").touch()
    text = " ".join(str(lease_report(tmp_path)).split())

    assert text.startswith("The log shows 7 losses.")
    assert "the last 6 of 14 events" in text
    assert "no lines about leader election in other.log" in text
    assert "Not read: empty.log" in text
