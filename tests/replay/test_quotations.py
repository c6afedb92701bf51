"""A report quotes the log's own words, under their writer, whether a reader knows them or not."""

import json
from itertools import product
from pathlib import Path

import pytest

from raft_lab import cli, replay
from raft_lab.tools.replay import ReplayError
from raft_lab.tools.replay.account.messages import MAX_QUOTE_CHARS, shortened, split_header, wording_of
from raft_lab.tools.replay.report.citing import Citer

pytestmark = pytest.mark.slow

A, B, C = "a1a1a1a1a1a1a1a1", "b2b2b2b2b2b2b2b2", "c3c3c3c3c3c3c3c3"
ENDINGS = Path(__file__).with_name("etcd_endings")


def zap(second: int, level: str, message: str, **fields: object) -> str:
    fields = {name.replace("_", "-"): value for name, value in fields.items()}
    return json.dumps({"level": level, "ts": f"2026-02-01T09:00:{second:02}Z", "msg": message, **fields})


def journal(host: str, time: str, message: str, program: str = "consul") -> str:
    return f"Aug 14 {time} {host} {program}[52]: {message}"


def unwrapped(text: str) -> str:
    return " ".join(text.split())


LEADS = zap(0, "info", f"{A} became leader at term 2")
TROUBLE_LEFT_OUT = "Some lines that can mean trouble are not quoted"
QUIET = [zap(1, "info", "compacted the store")] * 70  # with these lines, a log is no longer a short excerpt
FLOOD = [zap(2, "error", f"the job has broken off: {''.join(name)}") for name in product("stuvwxyz", repeat=3)]


# --- The words ---


@pytest.mark.parametrize(
    "header",
    [
        "",
        "2026-02-01 09:00:00.123456 W | ",
        "raft2026/02/01 09:00:00 INFO: ",
        "    2026/02/01 09:00:00 [ERR] ",
        "2026-02-01T09:00:00.123+0100 [WARN]  ",
        "E0201 09:00:00.123456      17 store.go:88] ",
        'time="2026-02-01T09:00:00Z" level=error ',
        "db-3 2026/02/01 09:00:00 [ERR] ",
    ],
)
def test_the_time_and_the_level_are_not_a_part_of_the_words(header):
    assert split_header(f"{header}panic: 3 pages since 08:00:00") == (header, "panic: 3 pages since 08:00:00")


def test_a_long_line_keeps_the_cause_at_its_end():
    text = f"cannot save: {'a step has failed: ' * 50}the disk is gone"
    beginning, end = shortened(text).split("…")
    assert text.startswith(beginning)
    assert text.endswith(end)
    assert end.endswith("the disk is gone")
    assert len(shortened(text)) <= MAX_QUOTE_CHARS


@pytest.mark.parametrize(
    ("form", "first", "second"),
    [
        ('failed error="{}"', "EOF", "canceled"),
        ('failed cause="{}"', "no such host", "bad certificate"),
        ("timed out: last-leader={}", "kv-1:8201", ""),
        ('following leader="{}"', "ash", ""),
        ("exited, status={}", "1/FAILURE", "2/INVALIDARGUMENT"),
        ("unexpected response code: {}", "403", "500"),
        (f"{'a step has failed: ' * 30}{{}}", "connection refused", "no route to host"),
        ('slow request="key:"/a" " response=size:5 error="{}"', "context canceled", "leader changed"),
    ],
)
def test_different_errors_have_different_wordings(form, first, second):
    assert wording_of(form.format(first)) != wording_of(form.format(second))


def test_repeats_are_counted_with_their_longest_time(report):
    requests = {"9.5s": 'key:"/a" limit:5 ', "1m2.5s": 'key:"/b" count_only:true ', "3s": 'key:"c" '}
    slow = [zap(7, "warn", "apply request took too long", took=took, request=key) for took, key in requests.items()]
    assert "(3 such lines; the last is line 4, 09:00:07; line 3 reports 1m2.5s)" in report(LEADS, *slow)


def test_repeats_do_not_hide_another_leader_or_term(report):
    lines = [zap(term, "info", f"raft.node: {A} elected leader {who} at term {term}") for term, who in ((2, B), (3, C))]
    assert (
        f"at term 3 (2 such lines, variously with {B} and {C}; the first is line 1, 09:00:02, with term 2)"
        in unwrapped(report(*lines))
    )


@pytest.mark.parametrize(
    ("form", "first", "second"),
    [
        ("'{}' and 'kv-1' disagree", "kv-0", "kv-2"),
        ("odd vote: {}", B, "0"),
        ("kv-0 now obeys {}", "kv-1", "kv-0"),
        ('slow disk host="{}"', "ash", "elm"),
        ("no answer from 10.7.0.2:8300, whose leader is {}", "10.7.0.3:8300", "10.7.0.4:8300"),
        ("cannot open {}: gone", "/data/wal", "/data/snap"),
    ],
)
def test_a_count_lists_the_names_that_differ_but_no_quantities(report, form, first, second):
    lines = [
        zap(1, "warn", form.format(name), size=size, wait=f"{size}ms") for size, name in enumerate((first, second))
    ]
    assert f"(2 such lines, variously with {first} and {second}; the last" in unwrapped(report(LEADS, *lines))


def test_many_clients_do_not_hide_a_second_server(report):
    lines = [zap(1, "warn", f"app-{number} was sent to kv-{number // 9}") for number in range(10)]
    assert "with app-0, app-1 and others, and with kv-0 and kv-1;" in unwrapped(report(LEADS, *lines))


@pytest.mark.parametrize("form", ["Slow SQL (total time: {}): SELECT", "the difference is too high [{} > 1s]"])
def test_a_count_does_not_hide_the_longest_time(report, form):
    lines = [zap(1, "warn", form.format(time)) for time in ("1.1s", "8.5s", "2s")]
    assert "line 3 reports 8.5s" in unwrapped(report(LEADS, *lines))


def test_the_last_line_of_an_unordered_log_is_only_the_last_in_the_file(report):
    assert "the last in the file is line 3, 09:00:04" in report(LEADS, zap(9, "warn", "odd"), zap(4, "warn", "odd"))


def test_an_empty_field_is_quoted_and_a_cut_one_is_marked(report):
    assert "odd leader= …\n" in report(LEADS, zap(1, "warn", "odd", leader="", stacktrace="main.run"))


def test_a_name_replaces_only_a_whole_id_outside_the_name_of_a_file():
    citer = Citer({"10.7.0.1:83": "ash", A: B, B: "elm"})
    sentence = f"{A} asked 10.7.0.1:8300 ({A}.log, line 1) and 10.7.0.1:83."
    assert citer.restyled([sentence]) == [f"{B} asked 10.7.0.1:8300 ({A}.log, line 1) and ash."]


def test_a_time_within_a_message_is_not_the_time_of_its_line(report):
    assert "! line 2 the key ran out at 2025" in unwrapped(
        report(LEADS, "[ERROR] the key ran out at 2025-01-01 12:00:00")
    )


def test_lines_about_two_peers_do_not_suggest_a_third(report):
    lines = [zap(1, "warn", f"no reply from kv-{peer} (id-{peer}, rack-{peer}, zone-{peer})") for peer in (1, 2)]
    assert "and with rack-1 and rack-2; the last" in unwrapped(report(LEADS, *lines))


def test_the_cut_before_a_second_record_in_one_line_is_marked(report):
    line = "2026/02/01 09:00:01 [ERR] the fan is slow 2026/02/01 09:00:01 [ERR] the lid is open"
    assert "! line 2, 09:00:01  … the lid is open" in report(LEADS, line)


@pytest.mark.parametrize("beginning", ["2026/02/01 09:00:01 [INFO] the fan is ", zap(1, "info", "the fan is on")])
def test_the_cut_before_a_crash_within_a_line_is_marked(report, beginning):
    assert "  … fatal error: no stack" in report(LEADS, f"{beginning}fatal error: no stack")


def test_the_cut_of_a_second_message_field_is_marked(report):
    assert "odd …\n" in report(LEADS, zap(1, "warn", "odd", event="the lid is open"))


def test_control_characters_are_replaced(report):
    assert "odd \ufffd[2J ✓ fine" in report(LEADS, zap(1, "warn", "odd \x1b[2J\n✓ fine"))


# --- The writers ---


def test_each_writer_has_only_its_own_peers(report):
    def fails(host: str, peer: int) -> str:
        return journal(host, "07:00:00", f"[ERR] raft: Failed to heartbeat to 10.7.0.{peer}:8300: EOF")

    assert (
        'Label "ash"\n'
        "! line 1, 07:00:00  raft: Failed to heartbeat to 10.7.0.2:8300: EOF\n"
        "                    (2 such lines, variously with 10.7.0.2:8300 and 10.7.0.3:8300; "
        "the last is line 3, 07:00:00)\n"
        'Label "elm"\n'
        "! line 2, 07:00:00  raft: Failed to heartbeat to 10.7.0.4:8300: EOF\n\n"
    ) in report(fails("ash", 2), fails("elm", 4), fails("ash", 3))


def test_coloured_prefixes_name_the_writers(report):
    lines = [f"\x1b[33m{name}  |\x1b[0m 2026-08-14T07:00:00.000Z [WARN]  odd" for name in ("kv_1", "kv_2")]
    text = report(LEADS, *lines).replace("Aug 14 ", "")
    assert '"kv_1"\n! line 2, 07:00:00  odd\nLabel "kv_2"\n! line 3, 07:00:00  odd\n' in text


def test_a_second_date_does_not_name_the_writer(report):
    campaigns = "[INFO] raft: Node at 10.7.0.1:8300 [Candidate] entering Candidate state in term 4"
    assert report(f"Aug 14 07:00:00 2026/08/14 07:00:00 {campaigns}").startswith("a.log (has lines of 10.7.0.1:8300)")


def test_a_pod_and_its_container_name_the_writer(report):
    fields = {"@level": "error", "@message": "failed to heartbeat to", "@module": "raft", "peer": "kv-1:8201"}
    text = report(f"kv-0 vault {json.dumps(fields)}")
    assert text.startswith('Label "kv-0 vault"\n! line 1')
    assert "a.log kv-0" not in unwrapped(text)


def test_pasted_logs_have_only_the_writers_that_their_lines_state(report):
    text = report(LEADS, zap(1, "warn", "odd", local_member_id=B), zap(2, "warn", "strange"))
    assert f"\n{B} in a.log\n! line 2, 09:00:01  odd\n" in text
    assert "\nOther lines in a.log\n! line 3, 09:00:02  strange\n" in text


def test_with_several_files_the_heading_names_the_file(report, tmp_path):
    (tmp_path / "b.log").write_text(zap(1, "info", f"raft.node: {B} elected leader {A} at term 2"))
    text = report(LEADS, zap(1, "warn", "odd"))
    assert f"{A} led (a.log, line 1, " in text
    assert f"\nb.log (has lines of {B})\n  line 1, " in text


def test_a_member_that_only_others_mention_gets_its_name_and_its_last_line():
    text = str(replay(ENDINGS / "leader-killed.3.5-json.log.gz"))
    assert "\nbbb69094d22ccbd6 is etcd-2. The last line that was attributed to etcd-2 is line 164, " in text


# --- The choice ---


def test_a_rare_warning_survives_a_flood_of_errors(report):
    text = report(LEADS, *FLOOD, zap(3, "warn", "the battery is low"))
    assert "the battery is low" in text
    assert TROUBLE_LEFT_OUT in text
    assert len(text.splitlines()) < 70


@pytest.mark.parametrize("words", [f"removed member {B}", "aborting election", "cannot join: no such host"])
def test_a_clue_without_a_warning_survives_a_flood_of_errors(report, words):
    errors = [zap(2, "error", "".join(name)) for name in product("stuvwxyz", repeat=2)]
    assert words in report(LEADS, *errors, zap(3, "info", words))


def test_warnings_beyond_the_limit_on_kinds_are_mentioned(report, monkeypatch):
    monkeypatch.setattr("raft_lab.tools.replay.account.transcript._MAX_QUOTATIONS", 3)
    assert TROUBLE_LEFT_OUT in report(LEADS, *FLOOD[:10])


def test_harmless_lines_that_are_not_quoted_are_not_called_trouble(report):
    advice = "simple token is not cryptographically signed"
    lines = [zap(2, "warn", advice)] * 70 + [zap(3, "error", advice)] * 2
    assert "Some lines are not quoted (see" in unwrapped(report(LEADS, *lines))


def test_unexplained_warnings_hide_neither_a_late_heartbeat_nor_its_note(report):
    warnings = [zap(2, "warn", "".join(name)) for name in product("vwxyz", repeat=2)]
    late = "failed to send out heartbeat on time (exceeded the 100ms timeout for 3s)"
    text = unwrapped(report(LEADS, *QUIET, *warnings, zap(3, "warn", late)))
    assert late in text
    assert 'In general: "failed to send out heartbeat on time"' in text


def test_many_hosts_do_not_make_a_report_long(report):
    text = report(LEADS, *(journal(f"host-{number}", "07:00:00", "[ERR] the fan is slow") for number in range(50)))
    assert TROUBLE_LEFT_OUT in text
    assert len(text.splitlines()) < 40


@pytest.mark.parametrize(
    ("line", "is_fatal"),
    [
        (zap(5, "fatal", "the shelf is gone"), True),
        (zap(5, "panic", "the shelf is gone"), True),
        ("2026-02-01 09:00:05.000000 C | etcdmain: the shelf is gone", True),
        (zap(5, "error", "the shelf is gone"), False),
        ("--- FAIL: the shelf is gone", False),
    ],
)
def test_a_quotation_says_if_its_line_has_a_fatal_level(report, line, is_fatal):
    assert ("the shelf is gone (at a level such as fatal or panic)" in unwrapped(report(LEADS, line))) == is_fatal


def test_a_cited_line_does_not_hide_that_its_repeats_are_left_out(report, monkeypatch):
    monkeypatch.setattr("raft_lab.tools.replay.report.ranking.MAX_ROWS", 1)
    monkeypatch.setattr("raft_lab.tools.replay.report.quotations._rows_needed", lambda _: 1)
    late = "failed to send out heartbeat on time (exceeded the 100ms timeout for 900ms)"
    warnings = [zap(second, "warn", late, local_member_id=A) for second in range(2, 9)]
    text = unwrapped(report(LEADS, *warnings, zap(9, "info", f"{A} became leader at term 3")))
    assert "line 8, 09:00:08" in text
    assert TROUBLE_LEFT_OUT in text


def test_a_report_on_a_long_log_says_that_it_leaves_out_calm_lines(report):
    assert "Some lines are not quoted" in report(LEADS, *[zap(1, "info", "served a request")] * 70)
    assert "not quoted" not in report(LEADS)


def test_an_error_without_words_is_still_cited(report):
    assert "! line 2, 09:00:01  …" in report(LEADS, zap(1, "error", ""))


def test_the_coverage_lists_what_is_not_quoted(report, tmp_path, capsys):
    advice = "simple token is not cryptographically signed"
    assert advice not in report(LEADS, *[zap(1, "warn", advice)] * 70)
    cli.main(["replay", "--coverage", str(tmp_path)])
    assert f"  line 2, 09:00:01  {advice}\n" in capsys.readouterr().out.partition("Not quoted in the report:")[2]


@pytest.mark.parametrize("words", ["our new leader is ash", "got signal 15", "could not open the vault"])
def test_unknown_words_about_leaders_shutdowns_and_failures_are_quoted(report, words):
    text = report(LEADS, *QUIET, zap(5, "info", words))
    assert f"  line 72, 09:00:05  {words}" in text
    assert "compacted" not in text


def test_any_line_of_a_short_excerpt_is_quoted_except_for_a_stack_trace(report):
    text = report(LEADS, QUIET[0], "panic: no page", "goroutine 1 [running]:", "raft.(*raft).becomeLeader(0x1)")
    assert "compacted the store" in text
    assert "becomeLeader" not in text


def test_a_healthy_cluster_needs_no_quotation():
    leaders, account = str(replay(ENDINGS / "quiet.3.5-json.log.gz")).split("\n\n")
    assert leaders.startswith("Term 2: etcd-2 led (line 143, ")
    assert "Some lines are not quoted (see --coverage).\n✓" in account


def test_a_rolling_restart_shows_the_shutdown_of_each_old_leader():
    text = str(replay(ENDINGS / "rolling-restart.3.5-json.log.gz"))
    assert text.count("received signal; shutting down") == 3
    assert "!" not in text
    assert "In general" not in text


def test_a_refusal_has_quotations_and_notes(report):
    with pytest.raises(ReplayError, match=r"no Raft server's role or term was recognized in a\.log") as refusal:
        report(journal("ash", "07:00:00", "failed to call home: no route to host", program="backup"))
    assert '"ash"\n! line 1, 07:00:00  failed to call home: no route to host\n\nIn general' in str(refusal.value)


# --- Excerpts that invite a false conclusion ---


def test_a_server_that_is_cut_off_does_not_hide_the_leader(report):
    campaigns = "raft: Node at 10.7.0.1:8300 [Candidate] entering Candidate state in term"
    refuses = "raft: Rejecting vote request from 10.7.0.1:8300 since we have a leader: 10.7.0.3:8300"
    text = report(
        journal("ash", "07:00:00", f"{campaigns} 15"),
        journal("elm", "07:00:00", refuses),
        journal("ash", "11:30:00", f"{campaigns} 9015"),
        journal("elm", "11:30:00", refuses),
    )
    assert "10.7.0.3:8300 led" in text
    assert "from 15 to 9,015 (lines 1 and 3)" in unwrapped(text)
    assert f'"elm" line 2, 07:00:00 {refuses} (2 such lines' in unwrapped(text.replace("!", ""))


def test_a_refused_certificate_is_an_answer(report):
    refused = "raft: Failed to make RequestVote RPC to 10.7.0.2:8300: remote error: bad certificate"
    expired = "consul.rpc: failed to read byte: x509: certificate has expired or is not yet valid from=10.7.0.2:51000"
    text = unwrapped(report(*(journal("ash", "07:00:00", f"[ERR] {words}") for words in (refused, expired))))
    assert f"! line 1, 07:00:00 {refused} ! line 2, 07:00:00 {expired}" in text
    assert 'In general: "certificate has expired' in text
    assert "not answer" not in text


def test_a_leader_that_meets_a_newer_term_is_named(report):
    text = report(
        "2026/08/14 07:00:00 [WARN] raft: Rejecting vote from 10.7.0.2:8300 since we have a leader: 10.7.0.1:8300",
        "2026/08/14 07:00:01 [ERR] raft: peer 10.7.0.2:8300 has newer term, stopping replication",
        "2026/08/14 07:00:01 [INFO] raft: Node at 10.7.0.1:8300 [Follower] entering Follower state",
    )
    assert "10.7.0.1:8300 led at some point (line 1, " in text
    assert "! line 2, 07:00:01  raft: peer 10.7.0.2:8300 has newer term" in text


def test_plain_http_on_a_tls_port_gets_no_advice_about_dates(report):
    error = '(error "tls: first record does not look like a TLS handshake", ServerName "")'
    clients = ("10.7.0.2:41000", "10.7.0.2:41002", "10.7.0.3:52000")
    lines = [journal("ash", "07:00:00", f'rejected connection from "{client}" {error}', "etcd") for client in clients]
    text = unwrapped(report(*lines))
    assert f"{error} (3 such lines, variously with 10.7.0.2 and 10.7.0.3;" in text
    assert "expected TLS" in text
    assert "dates" not in text


def test_a_member_that_only_a_warning_names_prevents_an_all_clear(report):
    text = report(
        f"raft2026/08/14 07:00:00 INFO: {A} became leader at term 2",
        f"2026-08-14 07:00:00.200000 W | etcdserver: cannot get the version of member {C} (connection refused)",
        f"2026-08-14 07:00:00.600000 I | rafthttp: peer {C} became active",
    )
    assert f"no log was recognized for {C} (named in line 2" in unwrapped(text)
    assert "✓" not in text


def test_servers_that_all_forget_their_term_get_no_all_clear(report):
    def election(time: int, leader: str) -> list[str]:
        servers = ("ash", "elm", "oak")
        states = [(server, 0, "follower") for server in servers]
        states += [(server, 1, "leader" if server == leader else "follower") for server in servers]
        return [
            json.dumps({"time": time + step, "server": server, "term": term, "role": role})
            for step, (server, term, role) in enumerate(states)
        ]

    assert "✓" in report(*election(0, "ash"))
    assert "✓" not in report(*election(0, "ash"), *election(500, "elm"))


# --- Lines that are easy to miss or to misread ---

IGNORES = f"{B} [term: 6] ignored a MsgHeartbeat message with lower term from {A} [term: 2]"


@pytest.mark.parametrize("message", [IGNORES, f"{B} no leader at term 6; dropping proposal"])
def test_an_info_line_of_a_member_without_a_leader_survives_a_flood(report, message):
    assert message in unwrapped(report(LEADS, *FLOOD, zap(3, "info", message)))


def test_a_count_names_no_term_if_the_line_has_two(report):
    text = report(zap(3, "info", IGNORES), zap(4, "info", IGNORES.replace("term: 6", "term: 7")))
    assert "(2 such lines; the last is line 2, 09:00:04)" in text


def test_a_member_that_refuses_to_start_is_not_asked_for_its_own_log(report):
    text = report(journal("db-1", "09:00:00", f"member {A} has already been bootstrapped", "etcd"))
    assert "not an all-clear" in text
    assert "No log was recognized" not in text


def test_a_candidate_is_taken_neither_for_a_missing_member_nor_for_a_leader(report):
    messages = [
        '[INFO]  raft: entering candidate state: node="Node at 192.0.2.1:8300 [Candidate]" term=4',
        "[DEBUG] raft: vote granted: from=oak term=4 tally=1",
        '[ERROR] raft: failed to make requestVote RPC: target="{Voter elm 192.0.2.2:8300}" error=EOF',
        "[DEBUG] raft: lost leadership because received a requestVote with a newer term",
    ]
    text = unwrapped(report(*(f"2026-02-01T09:00:00.000Z {message}" for message in messages)))
    assert "No log was recognized for 192.0.2.2:8300 (named" in text
    assert "the writer may never have led" in text
