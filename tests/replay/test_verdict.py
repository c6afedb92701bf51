"""An all-clear must be earned: every file and line is accounted for, and every run in the logs counts."""

import json
import random
import string
from typing import ClassVar

import pytest

from raft_lab import replay
from raft_lab.tools.replay import Replay, ReplayError, Verdict
from raft_lab.tools.replay.account.messages import MAX_QUOTE_CHARS
from raft_lab.tools.replay.readers import reading
from replay.marked_lines import marked

A, B, C = "aaaaaaaaaaaaaaa1", "bbbbbbbbbbbbbbb2", "ccccccccccccccc3"


@pytest.fixture
def replayed(tmp_path):
    """Replay files, whose names without .log are the keywords. Dicts are written as JSON."""

    def write_and_replay(**files: list[object]) -> Replay:
        for name, lines in files.items():
            text = "".join(f"{json.dumps(line) if isinstance(line, dict) else line}\n" for line in lines)
            (tmp_path / f"{name}.log").write_text(text, encoding="utf-8")
        run = replay(tmp_path / f"{name}.log" for name in files)
        assert ("✓" in str(run)) == (run.verdict is Verdict.CLEAR)
        assert {file.name: file.lines for file in run.coverage.files} == {
            f"{name}.log": len(lines) for name, lines in files.items() if lines
        }
        assert all(file.other >= 0 for file in run.coverage.files)
        return run

    return write_and_replay


def state(server: int, role: str = "follower", term: int = 1, **more: object) -> dict[str, object]:
    return {"server": server, "term": term, "role": role, **more}


HEALTHY = [state(1, "leader"), state(2), state(3)]


def etcd(time: str, text: str, level: str = "I") -> str:
    return f"2026-02-01 {time}.000000 {level} | {text}"


def elected(leader: str, *members: str, term: int = 2, time: str = "09:00:00") -> dict[str, list[object]]:
    """Return the log of each member about one election, under the first letter of its id."""
    logs: dict[str, list[object]] = {leader[0]: [etcd(time, f"raft: {leader} became leader at term {term}")]}
    for member in (leader, *members):
        logs.setdefault(member[0], [etcd(time, f"raft: {member} became follower at term {term}")])
        logs[member[0]].append(etcd(time, f"raft: raft.node: {member} elected leader {leader} at term {term}"))
    return logs


def test_healthy_logs_are_clear(replayed):
    assert replayed(run=[*HEALTHY, "starting up", "09:00:00 INFO ready"]).verdict == "clear"
    assert replayed(**elected(A, B, C)).verdict == "clear"


def test_the_report_says_why_there_is_no_all_clear(replayed):
    logs = elected(A, B, C)
    logs["b"].append(etcd("09:00:05", "shop: something odd", "E"))
    run = replayed(**logs)
    assert run.verdict == "unknown"
    assert "This is not an all-clear: 1 error is unexplained." in str(run).splitlines()
    assert marked(run) == "! line 3, 09:00:05 shop: something odd"


def test_lines_are_grouped_without_their_numbers_ids_and_addresses(replayed):
    lines = [f'WARN peer 9f{n}c at 10.0.0.{n}:80 is late by {n}.5ms key="k{"x" * n}" in /var/{n}' for n in range(30)]
    [wording] = replayed(run=HEALTHY + lines).coverage.unexplained
    assert (wording.count, wording.text, str(wording.source)) == (30, lines[0], "run.log, line 4")


@pytest.mark.slow
def test_a_flood_of_warnings_hides_no_fatal_error_and_needs_bounded_memory(replayed):
    letters = random.Random(1)
    flood = [f"WARN {''.join(letters.choices(string.ascii_lowercase, k=9))}" for _ in range(1200)]
    run = replayed(run=[*HEALTHY, *flood, *["ERROR busy"] * 9, "FATAL the disk is gone"])
    assert len(run.coverage.unexplained) == 1002
    assert "1,210 warnings or errors" in str(run)
    assert "line 1213: FATAL the disk is gone" in str(run)
    assert "line 1204, and 8 more like it: ERROR busy" in str(run)
    assert len(str(run).split("\n")) < 12


def test_the_account_appears_under_a_broken_rule_too(replayed):
    run = replayed(run=[*HEALTHY, state(2, "leader"), "ERROR oddity"])
    assert run.verdict == "broken"
    assert "run.log, line 5: ERROR oddity" in str(run)


def test_a_quote_is_short_and_has_no_control_characters(replayed):
    [wording] = replayed(run=[*HEALTHY, "ERROR \x1b]0;title\x07 " + "long " * 1000]).coverage.unexplained
    assert wording.text.isprintable()
    assert len(wording.text) <= MAX_QUOTE_CHARS + len("\\x1b\\x07")


class FussyReader:
    HARMLESS: ClassVar = {"tea is cold": "servers drink no tea"}

    def parse(self, line):
        return line if "taken" in line.text else None

    def read_logs(self, _lines):
        yield from ()


def test_harmless_warnings_do_not_count_but_those_that_a_reader_drops_do(replayed, monkeypatch):
    monkeypatch.setattr(reading, "READERS", (*reading.READERS, FussyReader()))
    run = replayed(run=[*HEALTHY, "WARN tea is cold"])
    assert (run.verdict, run.coverage.files[0].harmless) == ("clear", 1)
    assert replayed(run=[*HEALTHY, "FATAL tea is cold"]).verdict == "unknown"
    assert replayed(run=[*HEALTHY, "WARN taken and forgotten"]).verdict == "unknown"


@pytest.mark.parametrize(
    ("line", "hint"),
    [
        (str(state(3, "leader")), "Write print(json.dumps(line))."),
        ("{Server:3 Term:1 Role:leader}", "Write them with json.Marshal."),
        ("{ server: 3, term: 1, role: 'leader' }", "their names need double quotes."),
        ('{"term": 1, "role": "leader"}', "Each line must name its server"),
        ("hello", "No Raft server was recognized in it."),
    ],
)
def test_a_file_that_gave_nothing_is_named(line, hint, replayed):
    run = replayed(others=HEALTHY[:2], s3=[line, line])
    assert run.verdict == "unknown"
    assert "Not used: s3.log." in str(run)
    assert hint in str(run)


def test_a_file_without_text_is_named(replayed):
    run = replayed(run=HEALTHY, s4=[])
    assert (run.verdict, run.coverage.is_readable) == ("unknown", False)
    assert "s4.log" in str(run)


def test_a_message_that_is_printed_as_a_dict_is_no_damaged_line(replayed):
    assert replayed(run=[*HEALTHY, "S1 sends {'term': 1, 'type': 'vote'}"]).verdict == "clear"


@pytest.mark.parametrize(
    "line",
    [
        '{"server": 3, "term": 1, "ro',
        '{"server": 3, "log": [{"term": 1}], "ro',
        '{"server": null, "term": 1, "role": "leader"}',
        "{'server': 3, 'term': 1, 'role': 'leader'}",
    ],
)
def test_a_damaged_line_prevents_an_all_clear(line, replayed):
    run = replayed(run=[*HEALTHY, line])
    assert (run.verdict, run.coverage.is_readable) == ("unknown", True)
    assert "The first is run.log, line 4." in str(run)


def test_a_log_that_repeats_part_of_another_does_no_harm(replayed):
    logs = elected(A, B, C)
    assert replayed(part=logs["a"][:1], **logs).verdict == "clear"


def test_a_quiet_part_of_a_rotated_log_does_no_harm(replayed, tmp_path):
    replayed(**elected(A, B, C))
    (tmp_path / "a.log").rename(tmp_path / "a.log.1")
    (tmp_path / "a.log").write_text(etcd("09:05:00", "mvcc: finished scheduled compaction"))
    assert replay(tmp_path).verdict == "clear"


def test_a_panic_with_other_words_than_the_fatal_line_before_it_is_quoted(replayed):
    logs = elected(A, B, C)
    logs["b"] += [etcd("09:00:05", "raft: tocommit(9) is out of range [lastIndex(0)]", "C"), "panic: oddity"]
    assert "panic: oddity" in str(replayed(**logs))


def test_a_missing_log_limits_the_verdict(replayed):
    assert f"no log was recognized for {A}" in str(replayed(b=elected(A, B)["b"]))
    assert "only 2 of 3 servers" in str(replayed(run=[state(1, "leader", servers=3), state(2)]))


def test_a_server_whose_roles_are_numbers_may_have_led(replayed):
    assert "no line calls S3 leader" in str(replayed(run=[*HEALTHY[:2], {"server": 3, "term": 1, "role": 2}]))


def test_a_log_that_ends_much_earlier_limits_the_verdict(replayed):
    logs = elected(A, B, C)
    for name in "ab":
        logs[name].append(etcd("12:00:00", "mvcc: finished scheduled compaction"))
    assert f"the log of {C} seems to end 3 hours before" in str(replayed(**logs))
    logs["c"].append(etcd("11:55:00", "mvcc: finished scheduled compaction"))
    assert replayed(**logs).verdict == "clear"


def test_logs_in_different_zones_end_at_the_same_time(replayed):
    times = ("09:00:00Z", "04:00:00-05:00", "10:00:00+01:00")
    logs = {f"s{n}": [{**HEALTHY[n], "time": f"2026-02-01T{time}"}] for n, time in enumerate(times)}
    assert replayed(**logs).verdict == "clear"


def test_a_log_that_misses_a_later_election_limits_the_verdict(replayed):
    first, later = {"time": "2026-02-01T09:00:00Z"}, {"time": "2026-02-01T09:01:00Z", "term": 2}
    run = replayed(
        s1=[state(1, "leader", **first), state(1, **later)],
        s2=[state(2, **first), state(2, "leader", **later)],
        s3=[state(3, **first)],
    )
    assert run.verdict == "unknown"
    assert "no line of S3 about Raft was recognized after s3.log, line 1" in str(run)


def test_logs_without_a_leader_show_too_little(replayed):
    assert replayed(run=[state(1), state(2), state(3)]).verdict == "unknown"


def test_a_second_leader_that_only_another_member_mentions_is_a_question(replayed):
    logs = elected(A, B)
    run = replayed(**logs, c=[*elected(A, C)["c"], *elected(B, C, time="09:00:01")["c"]])
    assert run.verdict == "question"
    assert f"both {A} and {B} as the leader of term 2" in " ".join(str(run).split())


def test_a_broken_rule_in_another_cluster_comes_first(replayed):
    other, rival = "ddddddddddddddd4", "eeeeeeeeeeeeeee5"
    broken = [*elected(other, rival, time="08:00:00")["e"], etcd("08:00:01", f"raft: {rival} became leader at term 2")]
    run = replayed(d=elected(other, time="08:00:00")["d"], e=broken, **elected(A, B, C))
    assert (run.verdict, run.violations) == ("broken", [])
    assert str(run).startswith("✗ Another run in these logs breaks a rule of Raft")


def test_trouble_in_an_earlier_test_is_not_hidden_by_the_last_one(replayed):
    first = ["=== RUN   TestA", *HEALTHY, "WARNING: DATA RACE", "--- PASS: TestA (1s)"]
    run = replayed(run=[*first, "=== RUN   TestB", *HEALTHY, "--- PASS: TestB (1s)"])
    assert run.verdict == "trouble"
    assert "DATA RACE" in str(run)


def test_a_panic_in_a_test_without_servers_is_quoted(replayed):
    run = replayed(run=["=== RUN   TestA", *HEALTHY, "--- PASS: TestA (1s)", "=== RUN   TestB", "panic: oddity"])
    assert "panic: oddity" in str(run)
    assert run.verdict != "clear"


def test_logs_without_raft_get_their_errors_quoted(replayed):
    with pytest.raises(ReplayError, match=r"(?s)was recognized in shop\.log.*! line 2  the disk is gone"):
        replayed(shop=["INFO ready", "ERROR the disk is gone"])


def test_a_lost_lease_is_an_error_at_any_level_and_has_its_own_command(replayed):
    lost = "I0412 09:31:12.000100 1 leaderelection.go:285] failed to renew lease shop/billing: timed out"
    with pytest.raises(ReplayError, match="raft-lab lease FILE"):
        replayed(pod=[lost])
    assert "raft-lab lease FILE" in str(replayed(run=[*HEALTHY, lost]))


def test_the_lab_and_its_page_withhold_their_check_mark_too(replayed, tmp_path):
    assert not replayed(run=HEALTHY).lab().options["withholds_all_clear"]
    page = replayed(run=[*HEALTHY, "ERROR <b>oddity"]).lab().save_html(tmp_path / "run.html").read_text("utf-8")
    assert '"withholds_all_clear":true' in page.replace(" ", "")
    assert "<b>oddity" not in page


@pytest.mark.parametrize("name", ["S{}", "node {}", "raft@{}", "[::1]:830{}"])
def test_both_leaders_are_cited_whatever_their_names(replayed, name):
    lines = [{"time": number, "server": name.format(number), "term": 1, "role": "leader"} for number in (1, 2)]
    assert replayed(run=lines).violations[0].sources == ("run.log, line 1", "run.log, line 2")


def test_the_line_that_applied_an_entry_is_cited_when_last_applied_goes_back(replayed):
    state = {"server": "S1", "term": 1, "role": "leader", "servers": 1, "log": [{"term": 1}] * 2, "commit": 2}
    lines = [{**state, "time": time, "applied": applied} for time, applied in enumerate((1, 2, 1))]
    assert replayed(run=lines).violations[0].sources == ("run.log, line 2", "run.log, line 3")
