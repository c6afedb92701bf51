"""A controller's log says when a lease was lost, and the report quotes its lines without naming a cause.

The files in client_go_logs/ are from client-go 0.32.3, in `python -m benchmarks.client_go`. Their Lease was renamed.
"""

import json
from pathlib import Path

import pytest

from raft_lab.kube import lease_report
from raft_lab.kube.records import BadRecord
from raft_lab.tools.layout.text import as_text
from raft_lab.tools.lease.sources import Sources
from raft_lab.tools.lease.story import story_of
from raft_lab.tools.lease.story_sections import story_sections

pytestmark = pytest.mark.slow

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
    return story_of(found), settings, origins


def told(given, name=""):
    """Return what a report says about a log, in one line."""
    return " ".join(as_text(story_sections((read(given, name)[0],))).split())


@pytest.mark.parametrize(
    ("file", "when", "quoted"),
    [
        ("refused", "Dec 27 00:00:53 (line 11)", "connection refused (3 such lines, up to line 8, Dec 27 00:00:51)"),
        ("stalled", "Dec 27 00:01:01 (line 5)", "Client.Timeout exceeded while awaiting headers"),
        ("late-reply", "Dec 27 00:00:21 (line 4)", '"billing": the object has been modified'),
        ("paused", "Dec 26 23:59:58 (line 4)", "would exceed context deadline"),
        ("cut-with-release", "Dec 26 23:59:40 (line 5)", "context deadline exceeded (2.0 s after line 5)"),
    ],
)
def test_real_logs_give_the_time_and_the_errors(file, when, quoted):
    story, _, _ = read(LOGS / f"{file}.log")
    assert story.summary == f"The program gave up renewing default/billing at {when}."
    assert story.events[1].sentence == "It took default/billing."
    assert quoted in told(LOGS / f"{file}.log")


@pytest.mark.parametrize("words", ['"Waited before sending request" delay="{}"', "a slow query took {}"])
def test_repeated_lines_keep_their_longest_time(words):
    lines = [("09:31:10", words.format(duration)) for duration in ("900ms", "4.5s", "2s")]
    assert "line 2 reports 4.5s" in told(log(*lines, ("09:31:12", GAVE_UP)))


def test_throttling_is_quoted_with_its_longest_wait():
    messages = [*(f"Waited for {wait} due to client-side throttling" for wait in ("2s", "1m1.52s", "900ms")), GAVE_UP]
    lines = [{"level": "INFO", "time": "2026-04-12T09:31:12Z", "message": message} for message in messages]
    text = told("\n".join(map(json.dumps, lines)))

    assert "Waited for 2s due to client-side throttling (3 such lines" in text
    assert "line 2 reports 1m1.52s" in text
    assert '"}' not in text


def test_an_error_in_unknown_words_survives_a_flood_and_an_old_one_is_left_out():
    lines = [
        "E0412 08:00:00.000000 1 till.go:9] the drawer is open",
        "E0412 09:31:00.000000 1 till.go:9] the till is jammed",
        *(f"W0412 09:31:05.000000 1 shelf.go:9] {'x' * length} is sold out" for length in range(1, 250)),
        log(("09:31:11", "sold a hat"), ("09:31:12", GAVE_UP)),
        *(f"E0412 09:31:13.000000 1 shelf.go:9] cannot close {'x' * length}" for length in range(1, 9)),
    ]
    text = told("\n".join(lines))

    assert "line 2, Apr 12 09:31:00 the till is jammed" in text
    assert "drawer" not in text
    assert "a hat" not in text


def test_a_quotation_cannot_inject_html_or_control_characters():
    report = lease_report(log(("09:31:10", f"{FAILED}<img src=x>\x1b[2J")))
    assert "&lt;img" in report._repr_html_()
    assert "\x1b" not in str(report)


@pytest.mark.parametrize(("name", "found"), [("", {}), ("billing", {}), ("mail", {"request_timeout": "from the log"})])
def test_the_settings_of_one_lease_are_not_those_of_another(name, found):
    failed = 'Failed to update lock: Put "https://192.0.2.1/namespaces/shop/leases/mail?timeout=9s": EOF'
    text = log(("07:00:18", TOOK), ("09:31:10", failed), ("09:31:12", "Failed to release lock: EOF"))
    assert read(text, name)[2] == found


def test_lines_that_disagree_give_no_setting():
    lines = [
        ("09:31:12", f'{FAILED}Get "https://192.0.2.1/x/leases/billing?timeout={limit}s": EOF') for limit in (3, 9)
    ]
    assert read(log(*lines))[2] == {}


def test_a_pod_on_standby_names_each_holder_that_it_saw():
    held = "lock is held by billing-{} and has not yet expired".format
    first, second = read(log(("09:31:10", held(1)), ("09:32:40", held(1)), ("09:33:00", held(2))))[0].events
    assert first.calculation == "2 such lines, up to line 2, Apr 12 09:32:40"
    assert (second.time, second.error) == ("Apr 12 09:33:00", f"line 3: {held(2)}")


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
    report = lease_report(log(("09:31:12", f'{FAILED}Get "https://192.0.2.1/x/leases/billing": EOF')), "15 10 2")

    assert report.origins["request_timeout"] == "assumed"
    assert "If requests have no timeout, even a brief outage" in str(report)
    assert report.overlaps["one cut, with the usual timeout"].possible is False


@pytest.mark.parametrize(
    ("error", "meaning"),
    [
        ('failed calling webhook "policy": dial tcp 192.0.2.4:443: connect: connection refused', "asks before"),
        ("dial tcp: lookup api on 192.0.2.53:53: read: connection refused", "DNS"),
        ("proxyconnect tcp: dial tcp 192.0.2.8:3128: connect: connection refused", "a proxy"),
        ("rpc error: code = Unavailable desc = connection refused", "gRPC"),
        ('leases "billing" already exists', "whose name was taken"),
        ("forbidden: unable to create new content in namespace shop because it is being terminated", "being deleted"),
    ],
)
def test_an_error_that_quotes_another_one_gets_only_its_own_note(error, meaning):
    text = told(log(("09:31:10", FAILED + error), ("09:31:12", GAVE_UP)))
    assert meaning in text
    assert "nothing listens" not in text


@pytest.mark.parametrize(
    "prefix", ["[pod/{}/manager] ", "{} manager ", "shop {} manager ", "{}  | ", "Apr 12 09:31:12 {} k3s[81]: "]
)
def test_the_lines_of_another_pod_are_kept_apart(prefix):
    lines = [
        prefix.format("billing-b") + log(("09:31:10", "lock is held by billing-a and has not yet expired")),
        prefix.format("billing-a") + log(("09:31:12", GAVE_UP)),
        prefix.format("billing-c") + log(("09:31:12", "Waited for 9s due to client-side throttling")),
    ]
    report = lease_report("\n".join(lines))

    assert str(report).startswith("billing-a")
    assert [[event.number for event in story.events] for story in report.stories] == [[1], [2]]
    assert "throttling" not in str(report)


def test_a_url_that_was_cut_off_shows_nothing():
    assert read(log(("09:31:12", f'{FAILED}Get "https://192.0.2.1/x/leases/bill')))[2] == {}


def test_flags_in_a_log_give_its_durations():
    _, settings, origins = read(log(("07:00:00", 'FLAG: --leader-elect-lease-duration="1m0s"'), ("07:00:18", TOOK)))
    assert (settings.lease_duration, origins) == (60, {"lease_duration": "from the log"})


def test_the_lease_of_a_token_is_not_that_of_the_election():
    assert read(log(("07:00:00", "renewed a token, lease_duration=3600"), ("07:00:18", TOOK)))[2] == {}


def test_the_error_of_another_lease_is_kept_apart():
    text = log(("09:31:10", "error retrieving resource lock shop/mail: Unauthorized"), ("09:31:12", GAVE_UP))
    assert "Lines about shop/mail: line 1," in told(text)
    assert "Unauthorized" not in told(text, name="billing")
    assert [event.number for event in read(text, name="billing")[0].events] == [2]


def test_a_log_of_k3s_points_to_the_lines_of_etcd():
    of_etcd = '{"level":"warn","caller":"etcdserver/util.go:170","msg":"apply request took too long"}'
    coverage = read(f"{of_etcd}\n{log(('09:31:12', GAVE_UP))}")[0].coverage
    assert "This report uses 1 line about the election" in coverage
    assert "raft-lab replay" in coverage


def test_a_log_with_the_newest_line_first_tells_the_same_story():
    text = (LOGS / "refused.log").read_text(encoding="utf-8")
    story, upside_down = read(text)[0], read("\n".join(reversed(text.splitlines())))[0]

    assert upside_down.summary == story.summary.replace("line 11", "line 1")
    assert [event.sentence for event in upside_down.events] == [event.sentence for event in story.events]
    assert "from the bottom up" in upside_down.coverage


def test_a_pod_that_never_leads_sees_its_error():
    denied = f'{FAILED}leases.coordination.k8s.io "billing" is forbidden: User "shop" cannot get resource "leases"'
    assert denied in told(log(("07:00:01", denied)))


def test_a_log_without_a_loss_points_to_the_earlier_one():
    assert "kubectl logs --previous" in str(lease_report(log(("07:00:18", TOOK))))


def test_words_in_a_stack_trace_are_not_quoted():
    error = f'{{"msg":"{FAILED}strange","stacktrace":"wait.PollUntilContextTimeout"}}'
    assert "PollUntil" not in told(f"{error}\n{GAVE_UP}")


@pytest.mark.parametrize("frame", ["goroutine 7 [select]:", "shop/till.(*Drawer).Shutdown()"])
def test_a_stack_trace_with_timestamps_is_not_quoted(frame):
    assert frame not in told(f"2026-02-01T09:00:00.1Z {GAVE_UP}\n2026-02-01T09:00:00.2Z {frame}")


def test_a_stop_is_no_loss_and_the_programs_own_words_prove_none():
    canceled = "failed to renew lease shop/billing: context canceled"
    stopped, _, _ = read(log(("07:00:18", TOOK), ("09:31:12", canceled), ("09:31:12", "leader election lost")))
    reported = told(log(("07:00:18", TOOK), ("09:31:12", "leader election lost")))

    assert not stopped.has_loss
    assert "even in an orderly stop" in reported


def test_a_report_counts_each_loss_once_and_names_what_it_leaves_out(tmp_path):
    one_term = [("07:00:18", TOOK), ("09:31:12", GAVE_UP), ("09:31:12", "leader election lost")]
    (tmp_path / "billing.log").write_text(log(*one_term * 7), encoding="utf-8")
    (tmp_path / "other.log").write_text("hello\n", encoding="utf-8")
    (tmp_path / "empty.log").touch()
    text = " ".join(str(lease_report(tmp_path)).split())

    assert "(line 20, one of at least 7 such lines)" in text
    assert "Not shown: 13 more quotations" in text
    assert "no lines of a leader elector were recognized in other.log" in text
    assert "Not read: empty.log" in text


@pytest.mark.parametrize("link", ["[{0}]({0})", "<{0}>", "<{0}|{0}>", "`{0}`"])
def test_a_url_that_became_a_link_still_shows_its_timeout(link):
    url = link.format("https://192.0.2.1/x/leases/billing?timeout=7s")
    assert read(log(("09:31:12", f'{FAILED}Get "{url}": EOF')))[1].request_timeout == 7


@pytest.mark.parametrize("as_json", [False, True])
@pytest.mark.parametrize(("file", "found"), [("/etc/shop.yaml", {}), ("", {"lease_duration": "from the log"})])
def test_logged_flags_do_not_count_beside_a_configuration_file(file, found, as_json):
    lines = [f'FLAG: --config="{file}"', "FLAG: --leader-elect-lease-duration=15s", TOOK]
    if as_json:
        lines = [json.dumps({"msg": line}) for line in lines]
    assert read("\n".join(lines))[2] == found


def test_valid_durations_are_not_refused_because_of_an_assumed_one():
    assert "no verdict on the settings without RenewDeadline" in str(lease_report(lease_duration=15, retry_period=10))


def test_a_throttled_request_for_a_lease_is_not_hidden_among_others():
    waited = "Waited for 3s due to client-side throttling, request: GET:https://192.0.2.1/namespaces/shop/"
    lines = [("09:31:10", waited + path) for path in ("pods/a", "leases/billing", "pods/b")]
    assert f"{waited}leases/billing" in told(log(*lines, ("09:31:12", GAVE_UP)))


@pytest.mark.parametrize(
    ("line", "right", "wrong"),
    [
        (f"{FAILED}client rate limiter Wait returned an error: context canceled", "called off", "queue"),
        (f"{FAILED}rpc error: code = Canceled desc = context canceled", "gRPC", "program itself"),
        (f'{FAILED}failed calling webhook "policy": context canceled', "asks before", "program itself"),
        (f"{FAILED}context canceled (Client.Timeout exceeded while awaiting headers)", "time limit", "program itself"),
        ("error received after stop sequence was engaged: leader election lost", "already stopping", "many programs"),
    ],
)
def test_the_rest_of_an_error_changes_what_its_words_mean(line, right, wrong):
    text = told(log(("09:31:10", line)))
    assert right in text
    assert wrong not in text


def test_the_programs_own_errors_get_no_notes_about_the_api_server():
    lines = ["the till is being terminated", "error: smoking is forbidden", "Throttling request took 2s", GAVE_UP]
    text = told("\n".join(lines))

    assert "smoking is forbidden" in text
    assert "namespace" not in text
    assert "denied" not in text
    assert "QPS" in text


def test_a_log_without_the_electors_lines_still_shows_its_longest_wait_for_a_lease(tmp_path):
    waited = "Waited for {} due to client-side throttling, request: GET:https://192.0.2.1/{}"
    waits = [("9s", "pods/a"), ("3.5s", "leases/billing"), ("1.2s", "leases/billing")]
    given = log(*(("09:31:10", waited.format(*wait)) for wait in waits))
    with pytest.raises(BadRecord, match=r"Line 2 of .* says: Waited for 3\.5s .*\s+In general, .*rate limiter"):
        lease_report(given)

    (tmp_path / "a.log").write_text(given, encoding="utf-8")
    (tmp_path / "b.log").write_text(log(("09:31:12", TOOK)), encoding="utf-8")
    assert "Waited for 3.5s" in " ".join(str(lease_report(tmp_path)).split())


# --- Today's client-go -------------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("message", "sentence"),
    [
        ('"Lease is marked as \'end of term\'" lock="shop/billing"', "It was asked to give way"),
        ("lock is marked as 'end of term': shop/billing", "It was asked to give way"),
        ('"Lease has expired" lock="shop/billing"', "It saw that shop/billing had expired."),
        ("lock has expired: shop/billing", "It saw that shop/billing had expired."),
        ('"Lease lock not found" lock="shop/billing" err="not found"', "It did not find shop/billing."),
        ("lease lock not found: shop/billing", "It did not find shop/billing."),
        ('"Failed to acquire lease" lock="shop/billing"', "It did not get shop/billing."),
        ('"Conflict when releasing lease, retrying" lock="shop/billing"', "An attempt to release shop/billing failed."),
    ],
)
def test_each_message_of_the_elector_is_part_of_the_story(message, sentence):
    story, _, _ = read(log(("09:00:00", TOOK), ("09:00:02", message)))
    assert story.events[1].lease == "shop/billing"
    assert story.events[1].sentence.startswith(sentence)
    assert not story.has_loss


def test_a_leader_that_gives_way_is_explained_before_its_deadline():
    marked = [(f"09:00:0{second}", "lock is marked as 'end of term': shop/billing") for second in (2, 4, 6)]
    report = lease_report(log(*marked, ("09:00:08", "failed to renew lease shop/billing: context deadline exceeded")))
    text = " ".join(repr(report).split())
    assert "3 such lines" in text
    assert text.index("stops renewing on purpose") < text.index("a time limit ran out")
    assert "The API server coordinates this election" in text


def test_another_program_s_lease_that_has_expired_is_not_the_elector_s():
    story, _, _ = read(log(("09:00:00", TOOK)) + "\nI0412 09:00:01.000000 1 vault.go:7] the token's lease has expired")
    assert len(story.events) == 1


@pytest.mark.parametrize(
    "durations", [("900ms", "600ms", "200ms"), ("10s", "15s", "2s"), ("15s", "10s", "0s"), ("9h", "8h", "1ms")]
)
def test_unusable_durations_in_a_log_leave_its_story(durations):
    flags = 'leaseDuration="{}" renewDeadline="{}" retryPeriod="{}"'.format(*durations)
    report = lease_report(log(("09:00:00", flags), ("09:00:01", TOOK), ("09:10:00", GAVE_UP)))
    assert report.stories[0].has_loss
    assert report.origins["retry_period"] == "assumed"


def test_durations_in_a_log_give_way_to_one_that_the_user_gives():
    text = log(("09:00:00", 'leaseDuration="15s" renewDeadline="10s" retryPeriod="2s"'), ("09:00:01", TOOK))
    report = lease_report(text, lease_duration=6)
    assert (report.settings.lease_duration, report.origins["renew_deadline"]) == (6, "assumed")
    assert any("set aside" in remark for remark in report.remarks)


@pytest.mark.parametrize(
    "foreign",
    [
        "redis: lock has expired: jobs/nightly",
        "dhcp: failed to acquire lease 10.0.0.4/24",
        "I0412 09:00:01.000000 1 helm.go:7] release has expired: shop/web",
        "I0412 09:00:01.000000 1 vault.go:7] no leader election, because the token's lease has expired",
    ],
)
def test_common_words_of_another_program_name_no_lease_and_no_coordinated_election(foreign):
    report = lease_report(f"{log(('09:00:00', TOOK))}\n{foreign}")
    assert len(report.stories[0].events) == 1
    assert report.remarks == ()
