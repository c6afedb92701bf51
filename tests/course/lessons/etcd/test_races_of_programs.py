"""A wrong counter's race is drawn on lanes, beside its lines. The store has the same workbench."""

import pytest

from browser.driver import expect
from course.answer_cells import handed_in
from raft_lab.course import CHANGE, INCREMENT
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.lessons.etcd.milestones import _gets_and_puts
from raft_lab.course.pictures.lanes.parts import Bar, Mark, Message
from raft_lab.course.pictures.programs.turns import Followed
from raft_lab.course.pictures.programs.widget import workbench_of
from view.gallery import Shown

pytestmark = pytest.mark.slow

ONCE = """
found = yield Range(key)
count, seen = (int(found.kvs[0].value), found.kvs[0].mod_revision) if found.kvs else (0, 0)
response = yield Txn([mod_revision(key) == seen], [Put(key, str(count + 1))])
"""
IN_A_HELPER = """
def attempt():
    found = yield Range(key)
    count, seen = (int(found.kvs[0].value), found.kvs[0].mod_revision) if found.kvs else (0, 0)
    try:
        return (yield Txn([mod_revision(key) == seen], [Put(key, str(count + 1))])).succeeded
    except Exception:
        return False

while not (yield from attempt()):
    pass
"""


def run_of(body):
    answer = handed_in(GRADED["increment"], body)
    return INCREMENT._run_of_programs(INCREMENT.check(answer), answer, 0)


def waiting_line(step):
    return step.turn.waiting[0].text.strip()


def test_a_counter_without_a_retry_is_refused_and_then_ends():
    run = run_of(ONCE)
    refused, ended = run.steps[run.start :]

    assert (refused.lane, ended.lane, ended.turn.request) == ("c2", "c2", "")
    assert waiting_line(refused).startswith("response = yield Txn")
    assert refused.turn.request == "txn if mod(visits) = 0 then {put visits 1}"
    assert [(bar.words, bar.look) for bar in run.picture.parts if isinstance(bar, Bar) and bar.lane == "etcd"] == [
        ("no key", "off"),
        ("1", "harmful"),
    ]


def test_a_write_that_has_timed_out_arrives_after_its_timeout_and_a_helper_shows_its_own_lines():
    run = run_of(IN_A_HELPER)
    [timeout] = [part for part in run.picture.parts if isinstance(part, Mark) and part.words == "timeout"]
    late = next(part for part in run.picture.parts if isinstance(part, Message) and part.words.startswith("put 1"))

    assert late.begin <= timeout.begin < late.end - 1
    assert waiting_line(run.steps[1]).startswith("return (yield Txn")


def test_an_endless_counter_is_drawn_but_an_error_keeps_its_listing():
    assert len(run_of("while True:\n    yield Range(key)").steps) == 40
    assert run_of("yield Range(key)\n1 / 0") is None


def test_our_own_program_shows_its_request_but_no_lines():
    program = Followed(_gets_and_puts, "visits")
    next(program)

    assert (program.turn.request, program.turn.visits) == ("get visits", ())


@pytest.mark.parametrize(
    ("task", "right", "wrong"),
    [
        ("increment", "count + 1", "count + 2"),
        ("increment", "mod_revision(key) == revision", "mod_revision(key) >= revision"),
        ("increment", "if response.succeeded:", "if response is not None:"),
        ("revisions", "(old.create_revision, old", "(old.mod_revision, old"),
        ("revisions", "revision + 1, False", "revision + 1, True"),
    ],
)
def test_why_marks_the_changed_line_at_once_and_the_verdict_lists_it(task, right, wrong):
    answer = handed_in(GRADED[task], GRADED[task].solution.replace(right, wrong))
    verdict = (INCREMENT if task == "increment" else CHANGE).check(answer)

    [number] = {line.number for line in verdict.code if wrong in line.text}
    assert number in verdict.why().marks[0]


def test_a_store_that_never_writes_a_key_has_its_function_marked():
    verdict = CHANGE.check(handed_in(GRADED["revisions"], "return keys, revision + 1"))

    assert verdict.why().line.startswith("def change(")
    assert "seat14" in str(verdict.why())


def test_a_value_leads_to_the_line_that_set_it_and_the_keys_lead_on(blank_page):
    root = Shown(blank_page, workbench_of(run_of(ONCE.replace("count + 1", "count + 2")))).root
    marked = root.locator(".rl-wb-marked")
    expect(marked.last).to_contain_text("yield Txn")
    expect(marked.last).not_to_contain_text("→")  # its response comes in a later step

    marked.last.get_by_role("button", name="count is 0").click()
    expect(marked).to_contain_text(["count, seen ="])
    expect(root.locator(".rl-strip")).to_contain_text("count was 0")

    blank_page.keyboard.press("ArrowLeft")
    expect(marked).to_have_count(3)
    blank_page.keyboard.press("ArrowLeft")
    expect(root.locator(".rl-wb-row", has_text="waits here")).to_contain_text("yield Range")
