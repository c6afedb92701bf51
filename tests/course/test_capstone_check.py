"""The capstone's check passes safe designs, and shows each mistake in a run that a lab can repeat."""

from string import Formatter

import pytest

from course.judges import first_verdict, our_page_with, verdict_in
from course.pages import DESIGNS, FINISHED, HABITS, HIDDEN, PLAIN, PRIVATE_HABITS, WRONG, edited, page_of
from raft_lab.check.directed_runs.promises.mistake import kinds
from raft_lab.course import YOUR_RAFT
from raft_lab.course.capstone.card import content_of, instructions_below
from raft_lab.course.exercises.check_modes import awaited, briefly
from raft_lab.guard.tracing.listing import lines_run
from sim.trails import check_the_trail

pytestmark = pytest.mark.slow

IN_EVERY_RUN = {
    *("figure-2", "careful", "trusts-own-field", "caches-last-term"),
    *("longest-log", "remembers-match", "figure-8", "goes-back-below-match", "counts-twice", "loses-vote"),
    *("heartbeat-commits-tail", "stops-at-entry-100", "applies-only-new-commits"),
    *("repeats-a-number", "believes-refusals", "counts-every-reply"),
}
SHOWN_BY_OWN_LEADER = {"ignores-terms-of-replies", "refusal-without-prev"}  # the engine's leader makes up for these
CAUSED_IN_AN_EARLIER_TERM = {
    "any-other-term",
    "believes-old-reply",
    "keeps-match-index",
    "remembers-match",
    "skips-repeated-request",
}  # their runs begin there
SHOWN_IN = {"heartbeat-commits-tail": ["missed_order"], "counts-every-reply": ["rivals"]}  # for the cases of CI


def sampled(names):
    return [
        pytest.param(name, marks=pytest.mark.slow if name in IN_EVERY_RUN else pytest.mark.nightly) for name in names
    ]


def verdict_on(mistake, stages=5):
    return verdict_in(page_of(edited(WRONG[mistake][1]), stages), *SHOWN_IN.get(mistake, ()))


@pytest.mark.sample(1)
@pytest.mark.parametrize("name", sampled([*DESIGNS, *HABITS, *PRIVATE_HABITS]))
def test_a_safe_design_passes(name):
    verdict = YOUR_RAFT.check(page_of(edited(DESIGNS.get(name, [name]))), seed=len(name))
    assert (verdict.passed, verdict.points) == (True, 20), verdict
    assert name not in ("figure-2", "careful") or not verdict.remark


@pytest.mark.nightly
@pytest.mark.parametrize("name", FINISHED)
def test_a_page_in_another_style_passes(name):
    verdict = YOUR_RAFT.check(page_of(FINISHED[name]))
    assert verdict.passed, verdict


@pytest.mark.nightly
@pytest.mark.at_night(1, per="stages")
@pytest.mark.parametrize("stages", [1, 2, 3, 4])
@pytest.mark.parametrize("name", DESIGNS)
def test_a_safe_design_passes_on_the_way(name, stages):
    verdict = YOUR_RAFT.check(page_of(edited(DESIGNS[name]), stages))
    assert (verdict.stages_passed, verdict.failed_stage) == (stages, 0), verdict


@pytest.mark.sample(2)
@pytest.mark.parametrize("name", sampled(WRONG))
def test_a_mistake_fails_its_own_stage_with_a_short_run(name):
    stage, _ = WRONG[name]
    verdict = verdict_on(name, 5 if name in IN_EVERY_RUN | SHOWN_BY_OWN_LEADER else stage)
    assert (verdict.failed_stage, verdict.points) == (stage, 4 * (stage - 1)), verdict
    assert verdict.harm
    run = verdict.counterexample
    earlier = 18 if name in CAUSED_IN_AN_EARLIER_TERM else 0
    assert 1 <= verdict.wrong_step <= 12 + earlier
    assert len(run.actions) <= 25 + earlier
    broken = {violation.invariant for step in run.cluster().history for violation in step.violations}
    if run.violation.invariant in ("Election Safety", "Leader Completeness", "State Machine Safety"):
        assert run.violation.invariant in broken
    habits = [edit for edit in WRONG[name][1] if " =>" not in edit]
    check_the_trail(name, YOUR_RAFT._run_for(verdict, None), edited(habits), edited(WRONG[name][1]))


@pytest.mark.sample(1)
@pytest.mark.parametrize("name", sampled(HIDDEN))
def test_another_role_of_a_finished_page_does_not_hide_a_mistake(name):
    stage, edits = HIDDEN[name]
    verdict = verdict_in(page_of(edited(edits)), *SHOWN_IN.get(name, ()))
    assert (verdict.failed_stage, verdict.points) == (stage, 4 * (stage - 1)), verdict
    assert len(verdict.counterexample.actions) <= 12
    assert verdict.counterexample.cluster().history
    assert "the engine" in verdict.looked
    assert not verdict.caveat


@pytest.mark.nightly
@pytest.mark.parametrize("name", SHOWN_IN)
def test_the_whole_check_agrees_with_the_runs_that_ci_plays(name):
    stage, edits = (WRONG | HIDDEN)[name]
    assert YOUR_RAFT.check(page_of(edited(edits))).failed_stage == stage


@pytest.mark.parametrize(
    ("stage", "edits"),
    [
        (3, ["numbers-requests", "or m.term != self.current_term or m.serial => or m.serial"]),
        (
            4,
            [
                'last_log_term") => last_log_term round")',
                'vote_granted") => vote_granted round")',
                "self.votes = set() => self.votes = set(); self.round = 0",
                "self.votes = {self.id} => self.votes = {self.id}; self.round += 1",
                "self.last_index, self.log[-1].term)) => self.last_index, self.log[-1].term, self.round))",
                "self.current_term, granted) => self.current_term, granted, m.round)",
                "m.term == self.current_term and m.vote_granted => m.round == self.round and m.vote_granted",
            ],
        ),
    ],
)
def test_a_counter_that_a_restart_resets_cannot_stand_in_for_the_term(stage, edits):
    assert verdict_in(page_of(edited(edits)), "second_reign", "second_life").failed_stage == stage


def test_our_page_fails_if_its_follower_looks_for_a_conflict_only_at_the_first_entry():
    """Three servers that run this page can sell a seat twice."""
    edit = ["if index <= self.last_index and", "if prev + 1 == index <= self.last_index and"]
    verdict = verdict_in(our_page_with([edit]), "old_leader")
    assert (verdict.failed_stage, verdict.points) == (2, 4)
    assert len(verdict.counterexample.actions) <= 12


def test_a_page_that_passes_its_first_stage_learns_what_that_has_earned():
    with briefly():
        assert "You have earned 4 points." in content_of(YOUR_RAFT.check(page_of(PLAIN, stages=1)))
        assert "earned" not in content_of(YOUR_RAFT.check(page_of(PLAIN, stages=0)))


def test_an_unwritten_stage_is_next_and_no_mistake():
    verdict = verdict_in(page_of(PLAIN, stages=1), "rivals")
    assert (verdict.passed, verdict.points, verdict.failed_stage) == (False, 4, 0)
    assert verdict.unwritten == ("on_append_entries",)
    assert "✗" not in str(verdict)


def test_a_verdict_has_the_line_the_harm_and_the_rule():
    verdict = verdict_on("only-last-term")
    assert "is_up_to_date = m.last_log_term >= self.log[-1].term" in verdict.where
    assert "→ is_up_to_date = True" in verdict.where
    assert "without Cleo's committed order" in verdict.harm
    assert verdict.rule_number == 8
    assert verdict.counterexample.cluster().world.customers.tickets("Cleo")


def test_a_verdict_threatens_no_harm_that_no_run_has_shown():
    """Two of four servers commit, and three of four elect. That is not Raft, but these quorums overlap."""
    majority = "self.is_majority([self.id, *followers]) and"
    half = "2 * (1 + len(followers)) >= 1 + len(self.peers) and"
    verdict = verdict_in(our_page_with([(majority, half)]), "too_few_copies")
    assert not verdict.passed
    assert verdict.harm.startswith("The check has found no run in which this harms a customer")


def test_a_partial_page_learns_that_the_engine_does_not_update_its_field():
    verdict = YOUR_RAFT.check(page_of(edited(["caches-last-term"]), stages=1))
    assert "does not update your own last_term." in str(verdict).splitlines()[-1]
    assert "does not update" in instructions_below(verdict)


def brief_verdict(edits, stages=2):
    with briefly():
        return YOUR_RAFT.check(page_of(edited(edits), stages))


def test_a_constant_is_not_called_stale():
    edits = ["self.votes = set() => self.votes = set(); self.all = set(peers)", "is_free = => is_free = self.all or"]
    verdict = brief_verdict(edits, stages=1)
    assert verdict.failed_stage == 1
    assert "engine" not in str(verdict)


def test_a_run_does_not_move_an_old_vote_into_the_new_term():
    verdict = YOUR_RAFT.check(page_of(edited([", self.voted_for = m.term, None =>  = m.term"]), stages=1))
    assert "vote_is_taken" in [fact.kind for fact in verdict.counterexample.cluster().now.sentence.facts]


def test_a_run_names_only_the_entries_that_were_overwritten():
    verdict = first_verdict(page_of(edited(["del self.log[index:] => self.log[index] = entry"]), stages=2))
    run = verdict.counterexample
    m = run.actions[verdict.wrong_step - 1].message
    facts = run.cluster().history[verdict.wrong_step].sentence.facts
    ends = [fact.data["entries"].last for fact in facts if fact.kind in ("erases", "deletes", "stores_from")]
    assert ends == [m.prev_log_index + len(m.entries)] * 2


def test_an_index_error_names_the_line_that_committed_too_much_and_no_internals():
    verdict = first_verdict(page_of(edited(["min(m.leader_commit, match) => m.leader_commit"]), stages=2))
    assert "of on_append_entries: self.commit_index = " in verdict.mistake
    assert "(line" not in content_of(verdict)
    assert "No Handler Fails" not in str(verdict)
    assert "src=" not in str(verdict)


def test_a_change_shows_beside_its_line_even_with_slots():
    fields = tuple(vars(page_of(PLAIN)("S1", [], None)))
    edits = [
        f"class Raft: => class Raft:\n    __slots__ = {fields}\n    def put(self, *change): setattr(self, *change)",
        "prev = m.prev_log_index => self.put('voted_for', None)\n        prev = m.prev_log_index",
    ]
    assert "change = ('voted_for', None) → self.voted_for = None" in brief_verdict(edits).where


def test_a_field_that_the_engine_does_not_update_costs_a_complete_page_no_stage():
    source, runs = edited(["caches-last-term", *WRONG["counts-twice"][1]]), ("missed_order", "second_campaign")
    assert verdict_in(page_of(source, stages=1), *runs).failed_stage == 1  # the engine confuses it in these runs
    assert verdict_in(page_of(source), *runs).failed_stage == 4


def test_a_stage_that_breaks_every_run_does_not_hide_an_earlier_mistake():
    edits = ["caches-last-term", *WRONG["votes-twice"][1], *WRONG["own-vote-not-noted"][1]]
    assert YOUR_RAFT.check(page_of(edited(edits))).failed_stage == 1


@pytest.mark.sample(2)
@pytest.mark.parametrize(
    ("edits", "words"),
    [
        (WRONG["stops-at-old-entry"][1], "else: break"),
        (WRONG["only-leaders-step-down"][1], "if self.role == 'leader'"),
        (["if index > self.last_index => if index > self.last_index and entry not in self.log"], "entry not in"),
        (["self.votes = {self.id} => self.votes.add(self.id)"], "self.votes.add(self.id)  # self.votes = {'S1', 'S2'}"),
        (
            [
                "hints",
                "!= m.prev_log_term: => != m.prev_log_term:\n            hint = len(self.log) + 1",
                "0, len(self.log)) => 0, hint)",
                "min(m.length, m.prev_log_index) => m.length",
            ],
            "message, which has length = ",
        ),
        (WRONG["loses-vote"][1], "persistent = "),
        (
            ["hints", "0, len(self.log)) => 0, len(self.log) + 1)", "min(m.length, m.prev_log_index) => m.length"],
            "message, which has length = ",
        ),
        (["caches-last-term", ', "last_term") => )'], "has reset its last_term"),
        (
            ["caches-last-term", "last_term = entry.term => last_term = max(self.last_term, entry.term)"],
            "last_term = 2",
        ),
        (["self.votes = {self.id} => self.votes = set(self.id)"], "self.votes = {'1', 'S'}"),
    ],
)
def test_a_verdict_points_to_the_cause(edits, words):
    verdict = first_verdict(page_of(edited(edits)))
    assert words in verdict.where + verdict.note


def test_a_wrong_next_index_fails_the_stage_that_set_it():
    source = edited([", self.match_index = {}, {} =>  = self.match_index = {}"], FINISHED["beginner"])
    verdict = verdict_in(page_of(source), "rivals")
    assert verdict.failed_stage == 4
    assert "of won: self.match_index[p] = 0" in verdict.note


def test_a_stage_that_fails_only_with_later_ones_says_so():
    source = edited(["self.log[i].term == self.current_term and =>"], FINISHED["beginner"])
    assert "may have passed before" in verdict_in(page_of(source), "figure_8").looked


def test_a_run_does_not_say_that_a_counted_vote_is_ignored():
    source = edited(['self.role == "candidate" and len => len'], FINISHED["beginner"])
    verdict = verdict_in(page_of(source), "ordinary_day")
    assert verdict.failed_stage == 4
    assert "ignores" not in str(verdict.counterexample)


def test_the_card_sets_the_line_of_an_error_as_code():
    card = content_of(verdict_on("misspelled-field"))
    assert ">self.votedfor = candidate</span>" in card
    assert "(line" not in card


def test_a_run_begins_in_the_term_of_its_cause():
    start = first_verdict(page_of(edited(WRONG["keeps-match-index"][1]))).counterexample.start.servers["S1"]
    assert (start.is_leader, start.current_term) == (True, 1)


@pytest.mark.sample(2)
@pytest.mark.parametrize(
    ("habit", "stages", "words"),
    [
        ("no-term-test", 3, 'See the rule "The commit rule".'),
        ("ignores-old-leader", 2, "sent no AppendEntriesReply back"),
        ("timer-at-new-term", 1, "but still reset its election timer"),
        ("silent-refusal", 1, "sent no RequestVoteReply back"),
        ("votes-only-once", 1, "the same request arrived again"),
        ("no-timer-at-election", 4, "did not reset its election timer"),
    ],
)
def test_a_safe_habit_gets_its_points_and_a_remark(habit, stages, words):
    verdict = YOUR_RAFT.check(page_of(edited([habit]), stages))
    assert (verdict.failed_stage, verdict.points) == (0, 4 * stages)
    assert words in verdict.remark
    assert "A remark" in content_of(verdict)


def test_a_student_who_waits_gets_a_slip_without_any_claim_about_the_earlier_stages():
    page = page_of(edited([*WRONG["longest-log"][1], "self.append(command) => self.apend(command)"]))
    with awaited(by_a_student=True):
        at_once = YOUR_RAFT.check.__wrapped__(YOUR_RAFT, page)
    assert (at_once.failed_stage, at_once.stages_passed, at_once.points) == (3, 0, 0)
    assert "the voter: not checked" in content_of(at_once)
    assert YOUR_RAFT.check(page).failed_stage == 1


def test_the_same_page_gets_the_same_verdict():
    assert str(verdict_on("votes-twice")) == str(verdict_on("votes-twice"))


def test_the_earliest_stage_with_a_mistake_fails():
    both = edited([*WRONG["own-vote-not-noted"][1], *WRONG["longest-log"][1]])
    assert verdict_in(page_of(both), "rivals", "old_leader").failed_stage == 1


@pytest.mark.parametrize(
    ("edit", "words"),
    [
        ("self.voted_for = candidate => self.votedfor = candidate", "Did you mean self.voted_for?"),
        ("self.host.send(candidate, => print(", "sent no RequestVoteReply back"),
        ("self.voted_for = candidate => self.voted_for = m.src", "your handler's parameter before m"),
        ("self.log[-1].term => self.log.last_term", "the log is a plain list"),
        ("RequestVoteReply(self.c => RequestVoteReply(self.id, candidate, self.c", "it begins with the term"),
    ],
)
def test_a_slip_gets_a_plain_message(edit, words):
    assert words in brief_verdict([edit], stages=1).mistake


@pytest.mark.parametrize(
    ("edit", "stage", "words"),
    [
        ('"voted_for", => "voted",', 5, "voted"),
        ("def on_election_timeout => def on_election_timout", 4, "on_election_timout"),
        ("on_client_request(self, command) => on_client_request(self)", 3, "on_client_request"),
        ("is_free = => import random; is_free =", 1, "random"),
        ("self.current_term += 1 => import random; self.current_term += 1", 4, "random"),
        ("copies = => import time; copies =", 3, "time"),
    ],
)
def test_a_stage_that_cannot_run_costs_no_earlier_points(edit, stage, words):
    with briefly():
        verdict = YOUR_RAFT.check(page_of(edited([edit])))
    assert (verdict.failed_stage, verdict.stages_passed) == (stage, stage - 1)
    assert words in verdict.mistake


def test_every_kind_of_mistake_has_a_valid_template_and_rule():
    for kind in kinds().values():
        assert list(Formatter().parse(kind.text))
        assert 0 <= kind.rule <= 14
        assert bool(kind.harm) != kind.is_unsafe
        assert not (kind.is_remark and kind.is_unsafe)


def test_a_line_in_a_loop_shows_the_values_of_each_round():
    page = page_of(
        "class Raft:\n"
        "    def on_heartbeat_timeout(self):\n"
        "        term = 1\n"
        "        for peer in ('S2', 'S3'):\n"
        "            message = (peer, term)\n"
    )
    lines = lines_run(page().on_heartbeat_timeout, page)
    assert lines[-1].values == "peer = 'S2', then 'S3'; term = 1 → message = ('S2', 1), then ('S3', 1)"
