"""Known mistakes and right answers go to the other judges, too: the lessons' checks, the capstone, and `fuzz`.

A lesson demands Raft's own steps, the capstone its promises, and `fuzz` only that no harm is done. judges.toml lists
where their verdicts may differ. The slower judges get only a sample, unless you add `--every-case`.
"""

import inspect
import tomllib

import pytest

from bugs.catalogue import CATALOGUE
from check.changes import CHANGES, changed
from course import answer_cells
from course.judges import HERE, PAGE_EDITS, first_verdict, mistake_in_stories, our_page_with, verdict_in
from course.pages import DESIGNS, FINISHED, HABITS, WRONG, edited, page_of
from course.test_bank import ALL_RIGHT, ALL_WRONG, NEARLY_RIGHT, each
from raft_lab import Server, as_server, fuzz
from raft_lab.course import TALLY, YOUR_RAFT
from raft_lab.course.declarations.graded import GRADED

pytestmark = pytest.mark.slow

EXCEPTIONS = tomllib.loads((HERE / "judges.toml").read_text(encoding="utf-8"))
FIGURE_2 = (  # "back-up" is only about speed, and "start-election" leaves out the capstone's cluster of one
    *("higher-term", "request-vote", "tally", "heartbeats", "up-to-date"),
    *("send-entries", "append-entries", "append-reply", "commit-rule"),
)
METHODS = {name: set(task.exercise.missing) for name, task in GRADED.items() if getattr(task.exercise, "missing", ())}
WRONG_ANSWERS = {name: ALL_WRONG[name] | NEARLY_RIGHT.get(name, {}) for name in FIGURE_2}
RIGHT_PAGES = FINISHED | {name: edited(DESIGNS.get(name, [name])) for name in (*DESIGNS, *HABITS)}
LAST_BUG_OF_FIGURE_2 = 39  # the later ones need snapshots, changes of members, sessions or reads


def answer_to(name, title, bank):
    return answer_cells.handed_in(GRADED[name], bank[name][title])


# The capstone


@pytest.mark.sample(1, per="name")
@each(WRONG_ANSWERS)
def test_the_stories_catch_a_wrong_answer_to_a_lesson(name, title):
    is_caught = bool(mistake_in_stories(answer_to(name, title, WRONG_ANSWERS)))
    assert is_caught == (title not in EXCEPTIONS["pass the stories"])


@pytest.mark.sample(1)
@pytest.mark.at_night(1, per="name")
@each({name: ALL_RIGHT[name] for name in (*FIGURE_2, "back-up")})
def test_the_stories_pass_a_right_answer_to_a_lesson(name, title):
    assert not mistake_in_stories(answer_to(name, title, ALL_RIGHT))


@pytest.mark.sample(2)
@pytest.mark.parametrize("bug", [bug for bug in CATALOGUE if bug.number <= LAST_BUG_OF_FIGURE_2], ids=repr)
def test_the_stories_catch_a_known_bug(bug):
    assert bool(mistake_in_stories(bug.server)) == (bug.name not in EXCEPTIONS["pass the stories"])


@pytest.mark.sample(2)
@pytest.mark.parametrize("name", [name for name, change in PAGE_EDITS.items() if change["label"] != "safe"])
def test_a_harmful_edit_of_our_page_loses_points(name):
    verdict = first_verdict(our_page_with(PAGE_EDITS[name]["edits"]))
    assert verdict.points < YOUR_RAFT.points
    assert verdict.counterexample.cluster().history


@pytest.mark.sample(1)
@pytest.mark.parametrize("name", [name for name, change in PAGE_EDITS.items() if change["label"] == "safe"])
def test_a_safe_edit_of_our_page_keeps_its_points(name):
    verdict = YOUR_RAFT.check(our_page_with(PAGE_EDITS[name]["edits"]))
    assert verdict.points == EXCEPTIONS["safe, but lose points"].get(name, YOUR_RAFT.points), verdict.mistake


def test_a_voter_that_frees_its_vote_for_a_known_leader_fails_the_first_stage():
    page = our_page_with(PAGE_EDITS["frees its vote once it knows the leader"]["edits"])
    assert verdict_in(page, "figure_8").failed_stage == 1


REPEATS_ITS_VOTE = ("may_vote and is_up_to_date", "may_vote and (is_up_to_date or self.voted_for == candidate)")


def test_a_voter_that_repeats_its_vote_without_comparing_the_logs_again_keeps_its_points():
    assert verdict_in(our_page_with([REPEATS_ITS_VOTE]), "_wander").passed


def test_a_voter_that_repeats_a_vote_which_it_had_refused_fails_the_first_stage():
    notes_any_request = ("if granted:", "self.voted_for = self.voted_for or candidate\n        if granted:")
    assert YOUR_RAFT.check(our_page_with([REPEATS_ITS_VOTE, notes_any_request])).failed_stage == 1


@pytest.mark.parametrize(
    ("name", "run"),
    [
        ("a follower keeps early entries for later, even across terms", "short_reigns"),
        ("a leader clears its matches only if it has followed another leader", "_with_second_attempts"),
        ("a leader commits by counting any entry as new as the last leader that it heard", "_figure_8_with_an_heir"),
    ],
)
def test_a_field_that_does_harm_only_terms_later_loses_points(name, run):
    verdict = verdict_in(our_page_with(PAGE_EDITS[name]["edits"]), run)
    assert verdict.points < YOUR_RAFT.points
    assert verdict.counterexample.cluster().history


# fuzz


def answer_of_fuzz(server):
    return str(fuzz(server, progress=False))


def assert_unsafe_only_as_listed(title, server):
    answer = answer_of_fuzz(server)
    if condition := EXCEPTIONS["unsafe only with"].get(title):
        assert answer.startswith("Not safe")
        assert condition in answer
    else:
        assert not answer.startswith("Not safe")


@pytest.mark.nightly
@pytest.mark.at_night(1)
@pytest.mark.parametrize("name", RIGHT_PAGES)
def test_fuzz_does_not_accuse_a_right_page(name):
    assert_unsafe_only_as_listed(name, as_server(page_of(RIGHT_PAGES[name])))


@pytest.mark.nightly
@pytest.mark.at_night(2)
@each({name: ALL_RIGHT[name] for name in METHODS if name in ALL_RIGHT})
def test_fuzz_does_not_accuse_a_right_answer(name, title):
    assert_unsafe_only_as_listed(title, answer_to(name, title, ALL_RIGHT))


@pytest.mark.nightly
@pytest.mark.at_night(6)
@pytest.mark.parametrize("name", WRONG)
def test_fuzz_does_not_clear_a_page_in_which_the_capstone_shows_harm(name):
    page = page_of(edited(WRONG[name][1]))
    verdict = YOUR_RAFT.check(page)
    harms = ("Election Safety", "Leader Completeness", "State Machine Safety")
    assert not verdict.passed
    if verdict.counterexample.violation.invariant not in harms:
        pytest.skip("The capstone shows no harm.")
    is_cleared = answer_of_fuzz(as_server(page)).startswith(("No harm found", "Slower"))
    assert is_cleared == (name in EXCEPTIONS["saved by their own leader"])
    if is_cleared:
        assert "your stages after stage 2" in str(verdict)


@pytest.mark.nightly
def test_fuzz_accuses_a_follower_that_commits_its_whole_log_if_its_leader_can_go_back_too_far():
    """On our page, the leader can mistake the refusal of an old term's request for that of its latest one."""
    page = our_page_with([("min(m.leader_commit, match)", "min(m.leader_commit, self.last_index)")])
    assert answer_of_fuzz(as_server(page)).startswith("Not safe: servers commit different entries")


PASS_THE_STORIES = EXCEPTIONS["pass the stories"].keys() - EXCEPTIONS["beyond a page"]


@pytest.mark.nightly
@each({name: sorted(PASS_THE_STORIES.intersection(titles)) for name, titles in WRONG_ANSWERS.items()})
def test_fuzz_proves_no_answer_unsafe_that_passes_the_stories(name, title):
    assert_unsafe_only_as_listed(title, answer_to(name, title, WRONG_ANSWERS))


# The lessons


def changed_members(server):
    """Return what a direct subclass of `Server` defines differently."""
    members = {name: value for name, value in vars(server).items() if not name.startswith("_")}
    return {name: value for name, value in members.items() if value != getattr(Server, name, None)}


def mistakes_in_a_lessons_methods():
    servers = {repr(bug): bug.server for bug in CATALOGUE if bug.layer != "difference"}
    servers |= {name: changed(name) for name, one in CHANGES.items() if "code" in one and one["label"] != "safe"}
    for title, server in servers.items():
        members = changed_members(server) if server.__bases__ == (Server,) else {}
        for name, methods in METHODS.items():
            if members and methods.issuperset(members):
                yield pytest.param(name, title, server, id=f"{name}: {title}")


@pytest.fixture
def verdict_of_lesson(monkeypatch):
    """Judge a subclass of `Server` like a student's answer, although it inherits some of the methods."""
    monkeypatch.setattr(inspect.getmodule(type(TALLY)), "replaces_only", lambda *_: True)
    return lambda name, server: GRADED[name].exercise._judge(server, seed=0)


@pytest.mark.sample(2)
@pytest.mark.parametrize(("name", "title", "server"), list(mistakes_in_a_lessons_methods()))
def test_a_lesson_catches_a_mistake_in_its_methods(name, title, server, verdict_of_lesson):
    verdict = verdict_of_lesson(name, server)
    assert verdict.passed == (title in EXCEPTIONS["pass a lesson"]), verdict


@pytest.mark.sample(1)
@pytest.mark.parametrize("name", sorted({case.values[0] for case in mistakes_in_a_lessons_methods()}))
def test_a_lesson_passes_a_subclass_without_a_mistake(name, verdict_of_lesson):
    assert verdict_of_lesson(name, type("Unchanged", (Server,), {})).passed
