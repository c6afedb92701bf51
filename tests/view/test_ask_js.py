"""Predictions in the lab, tested in a browser with runs of real clusters."""

from __future__ import annotations

import time
from typing import Any
from unittest.mock import ANY

import pytest

from browser.driver import expect
from browser.key_steps import press_next
from raft_lab import ActionRefused, Cluster, Server
from raft_lab.course import question
from raft_lab.course.lessons.design.pictures.claims import CLAIMS
from raft_lab.sim import scenarios
from raft_lab.view.lab.ask import COMMIT, OVERWRITTEN, WINNER
from raft_lab.view.lab.session import LabSession
from raft_lab.view.payload import Json
from raft_lab.view.questions import Decision, Option, Question
from raft_lab.view.quiz import Quiz
from view.access import violations
from view.gallery import Shown
from view.lab_page import DARK, LabPage, Recorded

pytestmark = [pytest.mark.browser, pytest.mark.usefixtures("fast_animations")]


WRONG, RIGHT = "It wins, because Ben ordered first", "It is erased"


class Asking:
    """A lab with a question. Its kernel is a real `LabSession`, which answers whenever a test waits."""

    def __init__(
        self,
        lab: LabPage,
        cluster: Cluster,
        ask: str | Question,
        *,
        has_kernel: bool = True,
        show: str | None = "everything",
        **looks: Any,
    ) -> None:
        self.lab, self.page, self.start = lab, lab.page, cluster.now.id
        self.answers: list[Json] = []
        self.session = LabSession(cluster, self.answers.append, lambda *_: None, ask=ask, show=show)
        self.session.listen()
        self.read = 0
        options = {**self.session.options, "recording": not has_kernel, **looks.pop("options", {})}
        lab.show(Recorded(cluster), options=options, **looks)
        self.panel = self.page.get_by_role("region", name="Prediction")
        self.until("true")

    def until(self, condition: str, *, presses_next: bool = False) -> None:
        """Pass messages on until a JavaScript expression is true."""
        deadline_s = time.monotonic() + 20
        while True:
            for message in self.page.evaluate(f"model.sent.slice({self.read})"):
                self.read += 1
                self.session.receive(message)
            while self.answers:
                self.lab.kernel_says(**self.answers.pop(0))
            if self.page.evaluate(f"Boolean({condition})"):
                return
            if presses_next and not self.page.evaluate("Boolean(document.querySelector('[data-playing]'))"):
                press_next(self.page.locator(".raft-lab"))
            assert time.monotonic() < deadline_s, condition
            self.lab.wait(400)

    def choose(self, answer: str) -> None:
        self.panel.get_by_label(answer).click(force=True)  # a locked answer takes clicks, too

    def press(self, key: str) -> None:
        """Press a key of the lab."""
        self.page.locator(".raft-lab").press(key)
        self.until("!document.querySelector('[data-asking]')")

    def marked(self, *, presses_next: bool = False) -> str:
        """Wait for the mark, and return it in words."""
        self.until("document.querySelector('.rl-ask-verdict').textContent", presses_next=presses_next)
        return self.verdict

    def find_out(self, button: str = "Find out") -> str:
        self.lab.button(button).click()
        return self.marked(presses_next=True)

    @property
    def verdict(self) -> str:
        return self.panel.locator(".rl-ask-verdict").text_content()

    @property
    def tags(self) -> list[str]:
        return self.panel.locator(".rl-choice-tag").all_text_contents()

    @property
    def note(self) -> str:
        return self.panel.locator(".rl-ask-note").text_content()


def about_ben(lab: LabPage, **how: Any) -> Asking:
    return Asking(lab, scenarios.healed_partition(), question("01-ben"), options={"speed": 8}, **how)


def yes_or_no(run: Any = None, decision: Decision | None = None) -> Question:
    return Question("Will it?", (Option("Yes", True, "It does.", run), Option("No", False, "Look again.")), decision)


# --- Questions with answers ---
def test_a_click_pins_a_guess_that_can_be_changed_and_marks_nothing(lab: LabPage) -> None:
    asking = about_ben(lab)
    assert lab.button("Find out").count() == 0

    asking.choose(WRONG)
    wrong = asking.panel.locator(".rl-choice").first.inner_html().replace(WRONG, RIGHT)
    asking.choose(RIGHT)

    assert asking.panel.locator(".rl-choice").last.inner_html() == wrong
    assert (asking.tags, asking.verdict) == (["Your guess"], "")


def test_tab_passes_every_checkbox_and_then_leads_to_find_out(lab: LabPage) -> None:
    first, *others = predicting(lab, scenarios.healed_partition(), OVERWRITTEN).panel.get_by_role("checkbox").all()
    first.press("Space")
    for stop in [*others, lab.button("Find out")]:
        lab.page.keyboard.press("Tab")
        assert stop.evaluate("stop => stop === document.activeElement")


def test_an_open_question_has_only_its_own_button_and_the_faults_return_with_the_mark(lab: LabPage) -> None:
    asking = about_ben(lab, show="network")
    assert (lab.buttons(), lab.dark_buttons()) == (["Find out", "How did this happen?", "Back", "More"], [])
    lab.button("Find out").click(force=True)
    assert lab.step == asking.start

    asking.choose(RIGHT)
    assert (lab.buttons(), lab.dark_buttons()) == (["Find out", "How did this happen?", "Back", "More"], ["Find out"])

    asking.find_out()
    assert lab.buttons() == ["Start again", "Back", "More", "Partition…", "Heal all"]


def test_a_reader_can_ask_for_the_controls_and_none_of_them_invites_to_skip_the_guess(lab: LabPage) -> None:
    about_ben(lab, show="ring")
    lab.button("More").press("Enter")

    assert (lab.buttons(), lab.dark_buttons()) == (["Step", "How did this happen?", "Play", "Back", "More"], [])
    expect(lab.button("More")).to_be_focused()


@pytest.mark.parametrize("is_example", [False, True], ids=["decisive run", "example"])
def test_a_remote_goes_by_key_steps_to_the_answer_and_back(lab: LabPage, is_example: bool) -> None:
    if is_example:
        asking = Asking(lab, CLAIMS["09-again"].begin(), question("09-again"), show="ring")
    else:
        asking = about_ben(lab, show="ring")
    lab.button("Full screen").click()
    lab.button("Leave full screen").wait_for()

    steps = []
    while not lab.page.locator("[data-look=right]").count():
        steps.append(lab.step)
        lab.page.keyboard.press("PageDown")
        asking.until("!document.querySelector('[data-asking], [data-playing]')")
        assert len(steps) < 10
    for step in reversed(steps):
        lab.page.keyboard.press("PageUp")
        assert lab.step == step
    asking.until("!document.querySelector('[data-look=right]')")

    lab.page.evaluate("document.exitFullscreen()")
    assert lab.step == asking.start


def test_a_question_in_a_usual_lab_keeps_the_actions_that_earlier_lessons_name(lab: LabPage) -> None:
    about_ben(lab, show=None)

    lab.server("S1").click()
    lab.page.get_by_role("menuitem", name="More…").click()

    expect(lab.page.get_by_role("menuitem", name="Read locally")).to_be_visible()


def test_a_usual_lab_fits_one_screen_before_and_after_the_mark(lab: LabPage) -> None:
    usual = {"speed": 8, "show": ["logs", "commands", "network"]}
    asking = Asking(lab, scenarios.healed_partition(), question("01-ben"), width=1100, options=usual)
    heights = [lab.page.locator(".raft-lab").bounding_box()["height"]]
    asking.choose(WRONG)
    asking.find_out()
    lab.button("Why not?").click()
    lab.page.evaluate("new Promise(requestAnimationFrame)")  # the aside is fitted before the next painting
    heights.append(lab.page.locator(".raft-lab").bounding_box()["height"])
    assert heights[0] == heights[1] <= 720


@pytest.mark.parametrize("has_kernel", [True, False])
def test_find_out_stops_at_the_decisive_step_and_only_then_marks(lab: LabPage, has_kernel: bool) -> None:
    asking = about_ben(lab, has_kernel=has_kernel)
    asking.choose(WRONG)

    assert asking.find_out().startswith("✗ Not quite. Being first does not count.")
    assert asking.tags == ["Your guess", "What happened"]
    assert lab.step == asking.start + 7
    assert lab.dark_buttons() == []

    asking.press("ArrowLeft")
    asking.choose(RIGHT)
    assert asking.tags == ["Your guess", "What happened"]


def test_steps_reach_the_mark_too_and_the_guess_is_locked_on_the_way(lab: LabPage) -> None:
    asking = about_ben(lab)
    asking.choose(RIGHT)
    asking.press(".")
    asking.choose(WRONG)
    assert asking.panel.get_by_label(RIGHT).is_checked()

    for _ in range(6):
        assert asking.verdict == ""
        asking.press(".")

    assert asking.marked().startswith("✓ Right.")


def test_play_stops_at_the_decisive_step(lab: LabPage) -> None:
    asking = about_ben(lab)
    asking.choose(RIGHT)
    asking.press(" ")

    asking.marked()
    assert lab.step == asking.start + 7


def test_a_changed_run_marks_nothing_and_find_out_goes_back(lab: LabPage) -> None:
    asking = about_ben(lab)
    asking.choose(RIGHT)
    asking.session.cluster.crash("S3")
    changed = asking.session.cluster.step(20)
    asking.until(f"document.querySelector('.raft-lab').dataset.step == {changed.id}")
    assert (asking.verdict, asking.note[:19]) == ("", "The run has changed")

    assert asking.find_out().startswith("✓ Right.")
    assert not asking.session.cluster.tape[lab.step].world.crashed


def test_a_reader_who_looks_ahead_sees_the_answer_and_can_still_guess(lab: LabPage) -> None:
    asking = about_ben(lab)
    asking.session.cluster.step(8)
    assert asking.marked().startswith("The answer is “It is erased”.")

    lab.button("Back to the question").click()
    asking.choose(WRONG)

    assert (lab.step, asking.tags) == (asking.start, ["Your guess"])


def test_the_keyboard_chooses_and_finds_out(lab: LabPage) -> None:
    asking = about_ben(lab)
    asking.panel.get_by_label(WRONG).press("ArrowRight")
    lab.page.keyboard.press("ArrowDown")
    assert lab.step == asking.start

    lab.page.keyboard.press("Enter")
    assert asking.marked(presses_next=True).startswith("✓ Right.")


def test_the_question_and_its_mark_are_accessible(lab: LabPage) -> None:
    asking = about_ben(lab, css=DARK)
    asking.choose(WRONG)
    assert violations(lab.page, ".rl-prediction") == []

    asking.find_out()
    assert violations(lab.page, ".rl-prediction") == []


def test_a_failure_to_save_the_run_does_not_stop_later_saves(lab: LabPage) -> None:
    asking = about_ben(lab)
    lab.page.evaluate("""() => {
      const { set } = model;
      model.set = () => { model.set = set; window.hasFailed = true; throw new Error("full"); };
    }""")
    asking.press(".")
    asking.until("window.hasFailed")

    asking.press(".")
    asking.until(f"model.get('tape').cursor == {asking.start + 2}")

    assert lab.troubles.pop().startswith("The lab could not save its run")


def test_a_reopened_lab_remembers_its_mark(lab: LabPage) -> None:
    asking = about_ben(lab, has_kernel=False)
    asking.choose(WRONG)
    asking.find_out()

    lab.page.evaluate("views[0].close(); model = new Model(JSON.parse(JSON.stringify(model.state))); view(1200)")

    assert asking.tags == ["Your guess", "What happened"]


@pytest.mark.nightly
def test_the_way_to_a_key_step_takes_only_a_few_seconds(lab_apart: LabPage) -> None:
    lab = lab_apart
    lab.page.clock.install(time=0)
    lab.page.clock.pause_at(1000)  # otherwise, real time counts, too
    asking = Asking(lab, Cluster(3), yes_or_no(decision=Decision(lambda cluster: cluster.step(400))), has_kernel=False)
    asking.choose("Yes")
    lab.button("Find out").click()
    lab.page.clock.run_for(5000)
    while press_next(lab.page.locator(".raft-lab")):
        lab.page.clock.run_for(5000)
    assert lab.step == 400
    assert asking.verdict.startswith("✓")


def test_a_run_ends_under_the_headline_of_its_decision(lab: LabPage) -> None:
    decision = Decision(lambda cluster: cluster.step(2), headline="The shop is open.", remark="Nobody waits.")
    asking = Asking(lab, Cluster(3), yes_or_no(decision=decision))
    asking.choose("Yes")
    expect(lab.page.locator(".rl-headline")).not_to_have_text("The shop is open.")

    asking.find_out()

    last = asking.session.options["ask"]["key_steps"][-1]
    assert lab.text(".rl-headline") == "The shop is open."
    assert lab.text(".rl-caption-reason") == f"{last['headline']} {last['reason']} Nobody waits."
    asking.press("ArrowLeft")
    expect(lab.page.locator(".rl-headline")).not_to_have_text("The shop is open.")


def test_after_the_mark_any_answer_is_explained_and_shown(lab: LabPage) -> None:
    asking = Asking(lab, scenarios.log_conflict_start(), question("02-check"))
    asking.choose("Refuse it")
    asking.find_out()

    asking.panel.locator(".rl-choice", has_text="Store it in place").get_by_role("button", name="Why not?").click()
    lab.button("See it happen").click()
    asking.until("document.querySelector('.raft-lab').dataset.step == 3", presses_next=True)

    assert [broken.invariant for broken in asking.session.cluster.tape[3].violations] == ["Log Matching"]


def test_without_a_decision_the_run_of_the_right_answer_decides(lab: LabPage) -> None:
    asking = Asking(lab, Cluster(3), yes_or_no(run=lambda cluster: cluster.step(2)), options={"speed": 8})
    asking.choose("No")

    assert asking.find_out().startswith("✗ Not quite. Look again.")
    assert lab.step == 2


def test_a_run_that_was_not_recorded_is_not_claimed_to_have_happened(lab: LabPage) -> None:
    asking = Asking(lab, Cluster(3), yes_or_no(run=lambda cluster: cluster.step(2)), has_kernel=False)
    asking.choose("No")
    asking.find_out()

    assert asking.tags == ["The answer", "Your guess"]
    assert asking.note.startswith("The run that shows this was not recorded.")


def test_with_nothing_to_run_the_button_checks(lab: LabPage) -> None:
    asking = Asking(lab, Cluster(3), yes_or_no())
    asking.choose("Yes")

    assert asking.find_out("Check").startswith("✓ Right.")
    assert (lab.step, asking.note) == (0, "")


def test_the_mark_in_words_has_no_asterisks(lab: LabPage) -> None:
    options = (Option("Yes", True, "It *does*."), Option("No", False, "Look again."))
    asking = Asking(lab, Cluster(3), Question("Will it?", options))
    asking.choose("Yes")
    assert asking.find_out("Check") == "✓ Right. The answer is “Yes”. It does."


def test_a_hint_opens_at_once_and_is_no_guess(lab: LabPage) -> None:
    asking = Asking(lab, CLAIMS["09-backup"].begin(), question("09-backup"))
    asking.panel.get_by_text("I need a hint").click()

    assert asking.panel.get_by_text("Does S1 need both of its messages").is_visible()
    assert (asking.tags, asking.panel.get_by_role("radio").count()) == ([], 2)


# --- Built-in predictions ---
def predicting(lab: LabPage, cluster: Cluster, ask: str, **how: Any) -> Asking:
    return Asking(lab, cluster, ask, options={"speed": 8}, **how)


@pytest.mark.parametrize("has_kernel", [True, False])
def test_a_server_that_was_clicked_is_the_guess_and_the_run_judges(lab: LabPage, has_kernel: bool) -> None:
    elected = Cluster(5, seed=4)
    elected.run_until(leader=True)
    assert elected.leader is not None
    asking = predicting(lab, Cluster(5, seed=4), WINNER, has_kernel=has_kernel)

    lab.server(elected.leader).click()
    assert lab.page.locator(".rl-menu").is_hidden()

    assert asking.find_out() == f"✓ Right. {elected.leader} became leader of term 1."


def test_a_second_click_on_the_chosen_server_opens_its_menu(lab: LabPage) -> None:
    predicting(lab, Cluster(5, seed=4), WINNER)
    lab.server("S2").click()

    lab.server("S2").click()

    assert lab.page.locator(".rl-menu").is_visible()


@pytest.mark.parametrize(("answer", "said"), [("Yes", "✗ Not quite."), ("No", "✓ Right.")])
def test_a_command_that_is_overwritten_is_not_committed(lab: LabPage, answer: str, said: str) -> None:
    cluster = scenarios.led(3)
    cluster.partition({"S1"})
    cluster.propose("set x 9", "S1")
    asking = predicting(lab, cluster, COMMIT)
    asking.choose(answer)

    assert asking.find_out().startswith(f"{said} Entry 2 was replaced by “no-op” of term 2")


def test_a_recording_that_decides_nothing_says_so(lab: LabPage) -> None:
    cluster = scenarios.led(3)
    cluster.crash("S2")
    cluster.crash("S3")
    cluster.propose("set x 9", "S1")
    asking = predicting(lab, cluster, COMMIT, has_kernel=False)
    asking.choose("No")

    lab.button("Find out").click()

    assert (asking.verdict, asking.note[:37]) == ("", "The recorded steps do not decide this")


class CompactsAtOnce(Server):
    compact_above = 0


@pytest.mark.parametrize(
    ("ask", "answer", "said"),
    [(COMMIT, "Yes", "Entry 2 is committed."), (OVERWRITTEN, "None", "Nothing was overwritten.")],
)
def test_an_entry_that_is_committed_and_compacted_is_not_lost(lab: LabPage, ask: str, answer: str, said: str) -> None:
    cluster = scenarios.led(3, CompactsAtOnce)
    cluster.propose("set x 1")
    if ask == OVERWRITTEN:
        cluster.deliver("S1", "S2")
        cluster.deliver("S2", "S1")
    asking = predicting(lab, cluster, ask)
    asking.choose(answer)

    assert asking.find_out() == f"✓ Right. {said}"


def test_entries_are_chosen_in_the_logs(lab: LabPage) -> None:
    asking = predicting(lab, scenarios.log_conflict_start(), OVERWRITTEN)
    cells = lab.page.locator(".rl-ledger-row[data-about='S2'] .rl-cell")
    cells.nth(1).click()
    cells.nth(2).click()

    assert asking.find_out() == "✓ Right. S2 lost entries 2 and 3."


def test_one_of_two_entries_is_not_all(lab: LabPage) -> None:
    asking = predicting(lab, scenarios.log_conflict_start(), OVERWRITTEN)
    asking.choose("S2: 3 (Command 3)")

    assert asking.find_out() == "✗ Not quite. S2 lost entries 2 and 3."


def test_entries_that_a_snapshot_replaces_by_others_are_lost(lab: LabPage) -> None:
    asking = predicting(lab, scenarios.stray_tail_start(), OVERWRITTEN)
    asking.choose("None")

    assert "3, 4 and 5." in asking.find_out()


def test_play_stops_at_a_disaster_after_another_invariant_was_broken(lab: LabPage) -> None:
    cluster = scenarios.led(3)
    cluster.crash("S3")
    cluster.propose("set seat14 Ben")
    cluster.run_until(committed="set seat14 Ben")
    cluster.crash("S1")
    cluster.crash("S2")
    cluster.restart("S3")
    cluster.wipe("S2")
    cluster.timeout("S3")
    cluster.run_until(lambda: cluster["S3"].commit_index >= 2)
    cluster.restart("S1")
    cluster.run_until(lambda: "Ben" not in str(list(cluster["S1"].log)))
    erased = cluster.now
    cluster.step(3)
    lab.show(Recorded(cluster), cursor=erased.id - 5, options={"speed": 8})

    lab.page.locator(".raft-lab").press(" ")
    lab.page.locator(".raft-lab:not([data-playing])").wait_for()

    expect(lab.page.locator(".raft-lab")).to_have_attribute("data-step", str(erased.id))


def test_a_lab_asks_from_python_and_says_what_it_cannot_ask() -> None:
    cluster = scenarios.led()
    with pytest.raises(ActionRefused, match="entry 1 is already committed"):
        cluster.lab(ask=COMMIT)
    with pytest.raises(ValueError, match="it can ask 'which server wins\\?'"):
        cluster.lab(ask="who?")

    lab = cluster.lab(ask=WINNER)
    cluster.propose("set x 1")
    lab.ask(COMMIT)

    assert lab.options["ask"] == {
        "route": ANY,
        "key_steps": ANY,
        "kind": "commit",
        "at": 1,
        "index": 2,
        "term": 1,
        "text": "Will entry 2, set x 1 (term 1), be committed?",
    }


def test_asterisks_in_a_question_and_its_answers_are_emphasis_and_nothing_is_read_as_html(lab: LabPage) -> None:
    answers = [{"text": "it has 2 * 3 *votes*", "right": True, "because": 'It *was* "*the* leader". <b>2*3*4</b>'}]
    state = {"question": "What is *one* <i>term</i>?", "answers": answers, "chosen": 0}
    lab.show_widget("quiz/quiz.js", state, width=700)

    assert lab.page.locator(".rl-quiz em:not(output *)").all_text_contents() == ["one", "votes", "was", "the"]
    assert lab.page.locator(".rl-instruction p").text_content() == "What is one <i>term</i>?"
    assert lab.page.locator(".rl-choice-reason p").text_content() == 'It was "the leader". <b>2*3*4</b>'


def test_shift_enter_leads_from_an_answer_to_the_next_cell(lab: LabPage) -> None:
    answers = [{"text": "one", "right": True, "because": ""}]
    lab.show_widget("quiz/quiz.js", {"question": "?", "answers": answers, "chosen": 0}, width=700)
    lab.page.evaluate("""() => {
      const make = () => Object.assign(document.createElement("div"), { tabIndex: 0, className: "jp-Cell" });
      const [cell, next] = [make(), make()];
      document.body.append(cell, next);
      cell.append(document.querySelector(".rl-quiz"));
      next.id = "next";
    }""")
    lab.page.get_by_role("radio", name="one").focus()
    lab.page.keyboard.press("Shift+Enter")
    assert lab.page.evaluate("document.activeElement.id") == "next"


def test_arrow_keys_only_move_between_answers(lab: LabPage) -> None:
    answers = [{"text": text, "right": text == "two", "because": ""} for text in ("one", "two", "three")]
    lab.show_widget("quiz/quiz.js", {"question": "?", "answers": answers, "chosen": -1}, width=700)
    lab.page.evaluate("() => { model.save_changes = () => {}; }")
    lab.page.get_by_role("radio", name="one").focus()

    lab.page.keyboard.press("ArrowDown")
    assert lab.page.evaluate("model.get('chosen')") == -1
    lab.page.keyboard.press("Enter")
    assert lab.page.evaluate("model.get('chosen')") == 1


def test_a_quiz_takes_no_second_guess_but_explains_and_shows_every_answer(lab: LabPage) -> None:
    cluster = Cluster(3)
    crash = Option("Perhaps", False, "S1 may crash.", lambda cluster: cluster.crash("S1"))
    quiz = Quiz(Question("Will it?", (*yes_or_no().options, crash)), cluster)
    page = lab.page
    shown = Shown(page, quiz)
    page.get_by_text("No", exact=True).click()
    page.get_by_role("radio", name="Yes").click(force=True)
    assert page.locator(".rl-ask-verdict b").text_content() == "✗ Not quite."
    assert page.get_by_role("radio", name="No").is_checked()

    page.get_by_role("button", name="Why not?").click()
    shown.click(page.get_by_role("button", name="See it happen"))
    expect(page.get_by_text("Look at the lab above.")).to_be_visible()
    assert "S1" in cluster.world.crashed
