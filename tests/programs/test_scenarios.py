"""Directed scenarios fail programs that only pretend, find rare mistakes, and accuse no correct program."""

import pytest

from programs.designs import COMBINATIONS
from raft_lab import program
from raft_lab.check.fuzz.recovery.liveness import PROGRESS
from raft_lab.tools.programs.level_mixes import LEVELS
from raft_lab.tools.programs.scenarios.catalog import Scenario, play, scenarios_of
from raft_lab.tools.programs.scenarios.directed_cluster import S1, S2, S3

SCENARIOS = {scenario.name: scenario for level in LEVELS for scenario in scenarios_of(level)}


def ignoring(handler):
    """Return the change that makes a handler of the Raft in Python do nothing."""
    first_line = f"    def {handler}(self, src, m):\n"
    return first_line, f"{first_line}        return\n"


PRETENDERS = {  # the level, the change to a right program, and the rule that it breaks
    "votes only in term 1": (1, ("and is_free and fits", "and is_free and self.term == 1"), "A Leader Is Elected"),
    "stores no entries": (2, ("if index > self.last:", "if False:"), "Commit Rule"),
    "saves nothing": (3, ("if text != self.saved:", "if False:"), "Crash Keeps the Disk"),
    "answers no client": (4, ("if client and result and", "if False and"), "Requests Are Answered"),
    "ignores compact": (5, ignoring("on_compact"), "Snapshots Are Taken"),
    "installs no snapshot": (5, ('index = new["index"]', "index = 0"), PROGRESS),
    "changes no members": (6, ignoring("on_change_members"), "Members Change"),
}


@pytest.mark.sample(2)
@pytest.mark.slow
@pytest.mark.parametrize("pretender", PRETENDERS)
def test_a_pretender_fails_the_first_scenario_of_its_level(changed, pretender):
    level, change, rule = PRETENDERS[pretender]
    run = play(scenarios_of(LEVELS[level - 1])[0], changed(*change), shorten=False).counterexample
    assert run.violation.invariant == rule


def test_a_program_without_a_table_of_clients_passes_no_scenario_of_level_7(go):
    server = program(*go, "no-client-table")
    assert [s.name for s in scenarios_of(LEVELS[6]) if play(s, server, shorten=False).passed] == []


@pytest.mark.slow
def test_a_leader_must_remove_other_servers(changed):
    server = changed("and is_settled and", 'and is_settled and len(m["members"]) > len(self.members) and')
    run = play(SCENARIOS["A server is removed"], server).counterexample
    assert run.violation.invariant == "Members Change"
    assert len(run.actions) < 100  # the vain wait is left out


@pytest.mark.slow
def test_a_leader_may_refuse_to_remove_itself(changed):
    server = changed("and is_settled and", 'and is_settled and self.id in m["members"] and')
    result = play(SCENARIOS["The leader removes itself"], server, shorten=False)
    assert result.not_reached == "S1 did not append a change of members to its log"


@pytest.mark.slow
def test_a_pretender_does_not_escape_by_using_up_the_steps(changed, monkeypatch):
    monkeypatch.setattr("raft_lab.tools.programs.scenarios.directed_cluster.MAX_ACTIONS", 200)
    run = play(SCENARIOS["A server is added"], changed(*ignoring("on_change_members")), shorten=False).counterexample
    assert run.violation.invariant == "Members Change"


@pytest.mark.slow
@pytest.mark.parametrize(("kept", "rule"), [(10, None), (1000, "Snapshots Are Installed")])
def test_a_program_may_keep_only_a_few_compacted_entries(changed, kept, rule):
    sends_kept_entries = f"""
class KeepsEntries(Raft):
    kept = {{0: {{"term": 0}}}}

    def on_compact(self, src, m):
        self.kept |= dict(enumerate(self.log, start=self.snapshot["index"] + 1))
        super().on_compact(src, m)

    def replicate(self, peer):
        prev, base = self.next.setdefault(peer, self.last) - 1, self.snapshot["index"]
        if prev not in self.kept or not base - {kept} <= prev < base:
            return super().replicate(peer)
        entries = [self.kept[index] for index in range(prev + 1, base + 1)]
        before = {{"prev_log_index": prev, "prev_log_term": self.kept[prev]["term"], "leader_commit": self.commit}}
        self.send(peer, type="append_entries", term=self.term, entries=entries, **before)

raft = KeepsEntries()"""
    server = changed("raft = Raft()", sends_kept_entries)
    result = play(SCENARIOS["A snapshot is taken and installed"], server, shorten=False)
    assert result.passed if rule is None else result.counterexample.violation.invariant == rule


@pytest.mark.slow
def test_only_leaders_get_requests_before_level_4(changed):
    server = changed('elif self.role != "leader" or (', "elif (")
    assert play(SCENARIOS["A leader restarts"], server, shorten=False).passed


@pytest.mark.sample(4)
@pytest.mark.slow
@pytest.mark.parametrize(
    ("mistake", "name"),
    [
        ("counts-old-votes", "Late and repeated votes"),
        ("commits-old-terms", "Figure 8"),
        ("keeps-match-index", "A second reign"),
        ("trusts-old-replies", "A second reign"),
        ("commits-own-tail", "A leader goes back too far"),
        ("forgets-vote", "A crash after a vote"),
        ("leader-reads-locally", "A deposed leader reads"),
        ("answers-for-other-entry", "A request is overwritten"),
        ("installs-old-snapshots", "A snapshot of what the follower has applied"),
        ("restarts-without-data", "A snapshot below entries that stay"),
        ("members-when-committed", "A change counts at once"),
        ("changes-before-commit", "The bug in single-server changes"),
    ],
)
def test_a_scenario_finds_a_mistake(python, mistake, name):
    assert play(SCENARIOS[name], program(*python, mistake), shorten=False).counterexample


SUBTLE_MISTAKES = {  # by the scenario that finds each: a change to a right program
    "A crash after an overwrite": (
        "if text != self.saved:",
        "if (old := json.loads(self.saved or '[0, 0, []]'))[:2] != [term, vote] or len(old[2]) != len(log):",
    ),
    "A snapshot that is sent later": ('self.data = dict(new["data"])', 'self.data = new["data"]'),
    "A snapshot of what the follower has": ("self.log[index - base :] if fits else []", "[]"),
    "The leader removes itself": ("self.is_majority(holders)", "2 * len(holders) > len(self.members)"),
    "A snapshot below leftover entries": ("success=True, match_index=index", "success=True, match_index=self.last"),
    "A snapshot is taken and installed": (
        'new, base = m["snapshot"],',
        'self.reset, new, base = False, m["snapshot"],',
    ),
    "A snapshot during a change": ('"members": self.configuration(index)[1]', '"members": self.members'),
    "A snapshot after a change": ("else [], new", 'else [], new | {"members": self.snapshot["members"]}'),
}


@pytest.mark.sample(3)
@pytest.mark.slow
@pytest.mark.parametrize("name", SUBTLE_MISTAKES)
def test_a_scenario_finds_a_subtle_mistake(changed, name):
    assert play(SCENARIOS[name], changed(*SUBTLE_MISTAKES[name]), shorten=False).counterexample


def test_a_run_that_goes_wrong_is_shortened_and_can_be_replayed(go):
    run = play(SCENARIOS["Late and repeated votes"], program(*go, "counts-votes-twice")).counterexample
    assert len(run.actions) <= 8
    assert any(action.verb == "duplicate" for action in run.actions)
    assert [violation for _step, violation in run.cluster().violations] == [run.violation]


def test_a_situation_that_does_not_arise_is_no_failure(go):
    def outdated_server_wins(director):
        director.elect(S1, by=[S2])
        director.append_writes(S1)
        director.commit(S1, on=[S2])
        director.elect(S3, by=[S2])

    result = play(Scenario("Impossible", "", outdated_server_wins, servers=3, goal=PROGRESS), program(*go))
    assert (result.passed, result.counterexample) == (False, None)
    assert result.not_reached == "S3 did not win an election among S3 and S2"


def test_a_scenario_with_snapshots_is_left_out_for_a_program_without_them(changed):
    result = play(SCENARIOS["A snapshot after a change"], changed('["snapshots", ', "["))
    assert result.not_reached == 'the program does not support "snapshots"'


@pytest.mark.nightly
@pytest.mark.parametrize("designs", [None, (), *COMBINATIONS], ids=str)
def test_a_right_program_reaches_and_passes_every_scenario(go, python, designs):
    server = program(*python) if designs is None else program(*go, *designs)
    results = [play(scenario, server, shorten=False) for scenario in SCENARIOS.values()]
    assert [result for result in results if not result.passed] == []
