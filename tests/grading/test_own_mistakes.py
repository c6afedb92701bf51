"""`assign` refuses a file of tasks that has a mistake, says where it is, and writes nothing."""

import os

import pytest

from grading.handed_in import cell, notebook
from grading.own_tasks import EXAMPLE, LESSONS, write_example
from raft_lab import RaftLabError
from raft_lab.tools.grading.assign import assign
from raft_lab.tools.grading.own.loading import course_of, read_tasks
from raft_lab.tools.grading.own.trial import _MAX_MUTANTS, try_out

pytestmark = pytest.mark.slow

MAJORITY = 'HOMEWORK.exercise(\n    "majority"'
FUNCTION_AND_PUZZLE = EXAMPLE[: EXAMPLE.index("def three_servers")] + EXAMPLE[EXAMPLE.index("def s1_leads") :]
SOLUTION = "return longest_first[len(lengths) // 2]"
ORACLE = (
    "def model(lengths):\n    return sorted(lengths)[(len(lengths) - 1) // 2]\n\n\ndef cases(seed):\n    model((1,))"
)

# What is replaced, by what, the text in the line that is blamed, and a part of the message
MISTAKES = {
    "a wrong solution": (SOLUTION, "return longest_first[0]", MAJORITY, "majority: the solution does not pass"),
    "a solution that is no Python": (SOLUTION, "return (", MAJORITY, "the solution is not valid Python"),
    "a draft that passes": ("min(lengths)", "sorted(lengths)[(len(lengths) - 1) // 2]", MAJORITY, "already passes"),
    "a wrong answer that passes": (
        '[len(lengths) // 2]", ',
        '[(len(lengths) - 1) // 2]", ',
        MAJORITY,
        "answer 1 passes",
    ),
    "a draft that imports from the checks": (
        "def stored_on_majority(lengths):\n            #",
        "from checks_homework_1 import helper\n        def stored_on_majority(lengths):\n            #",
        MAJORITY,
        "No module named 'checks_homework_1'",
    ),
    "a draft without marks": ("# END OF YOUR CODE", "", MAJORITY, "the draft needs one line '# YOUR CODE'"),
    "a draft that is no Python": ("return min(lengths)", "", MAJORITY, "of the draft is not valid Python"),
    "a check that knows the answer": ("def cases(seed):", ORACLE, MAJORITY, "uses model, which is a right answer"),
    "a check in no variable": ("check=MAJORITY", "check=FunctionExercise('f', cases, '')", MAJORITY, "into a variable"),
    "one of our checks": (
        "check=MAJORITY",
        "check=__import__('raft_lab.course').course.MAY_WRITE",
        MAJORITY,
        "'may-write'",
    ),
    "another library": ("import random", "import random, pytest", "import random", "a check needs pytest"),
    "a syntax error": ("def cases(seed):", "def cases(seed)", "def cases", "SyntaxError"),
    "an error": ("cluster.partition", "cluster.cut_up", "cluster.cut_up", "AttributeError"),
    "an unsolved puzzle": ('cluster.timeout("S3")\n    cluster.run(100)', "", "HOMEWORK.puzzle(", "does not solve"),
    "a start that is built outside": (
        "def s1_leads():\n    cluster = Cluster(3)\n",
        "START = Cluster(3)\nSTART.timeout('S1')\ndef s1_leads():\n    cluster = Cluster.at(START.world)\n",
        "HOMEWORK.puzzle(",
        "would begin elsewhere",
    ),
    "a small budget": ("budget=4", "budget=1", "HOMEWORK.puzzle(", "at most 1"),
    "a wrong line": ("solution=keep_s1_in_the_dark", "solution='no'", "HOMEWORK.puzzle(", "does not pass"),
    "a solved puzzle": ('world.servers["S3"].is_leader', "True", "HOMEWORK.puzzle(", "already solved"),
    "a puzzle that uses its solution": (
        "budget=4",
        "budget=4 if keep_s1_in_the_dark else 4",
        "def keep_s1",
        "would get it",
    ),
    "an unknown option": ('right="One"', 'right="B"', 'HOMEWORK.question(\n    "four', "must repeat the text"),
    "our task's name": ('"rivals"', '"tally"', "HOMEWORK.puzzle(", "already a task"),
    "an odd name": ('"rivals"', '"Two leaders"', "HOMEWORK.puzzle(", "cannot be a name"),
    "our lesson's name": ('"elections"', '"06-etcd"', "LECTURE =", "already a lesson"),
    "a missing notebook": ("my-elections", "gone", "LECTURE =", "there is no file"),
    "a place for no task": ('"split-vote"', '"split"', "LECTURE =", "a cell says 'TASK: split-vote'"),
    "points for no task": ('"tally": 2.5', '"taly": 2.5', "POINTS", "did you mean 'tally'?"),
    "points under another name": ("POINTS =", "Points =", "Points =", "call it POINTS"),
    "points twice": ("POINTS =", "POINTS = {'tally': 1}\nPOINTS  =", "POINTS  =", "replaces the earlier POINTS"),
    "two lessons in one variable": ("LECTURE", "HOMEWORK", 'HOMEWORK = Homework("elec', "replaces the earlier"),
    "a function with two names": ('"stored_on_majority",', '"stored",', MAJORITY, "use one name"),
    "a case that returns False": ('f"{call}, but no majority has that entry."', "False", MAJORITY, "returns False"),
    "a case that returns True": ('    return ""', "    return True", MAJORITY, "a case returns True"),
    "a typo that no answer reaches": ("{call}, which", "{cal}, which", "{cal}", "uses cal, which is not defined"),
    "an unknown action": ("budget=4", "budget=4, forbidden={'crashes'}", "HOMEWORK.puzzle(", "did you mean 'crash'?"),
    "a text as actions": ("budget=4", "budget=4, forbidden='crash'", "HOMEWORK.puzzle(", "must be a set"),
    "a misspelling by hand": ("budget=4", "budget=4, forbidden_by_hand={'timout'}", "HOMEWORK.puzzle(", "'timeout'?"),
    "a text as actions by hand": ("budget=4", "budget=4, forbidden_by_hand='timeout'", "HOMEWORK.puzzle(", "be a set"),
    "a start after step 0": ("Cluster.at(cluster.world)", "cluster", "HOMEWORK.puzzle(", "at step 0"),
    "a cluster as begin": ("begin=s1_leads", "begin=s1_leads()", "HOMEWORK.puzzle(", "must be a function"),
    "a milestone without ever": ("ever(s3_leads)", "s3_leads", "HOMEWORK.puzzle(", "Put it into ever"),
    "points below 0": ('"tally": 2.5', '"tally": -1', "POINTS", "a number above 0"),
}


@pytest.mark.sample(8)
@pytest.mark.parametrize(("old", "new", "blamed", "message"), MISTAKES.values(), ids=MISTAKES)
def test_a_mistake_is_refused_with_its_line(tmp_path, old, new, blamed, message):
    code = FUNCTION_AND_PUZZLE.replace(old, new)
    tasks = write_example(tmp_path, code)
    line = code[: code.index(blamed)].count("\n") + 1

    with pytest.raises(RaftLabError) as refusal:
        assign(LESSONS, tmp_path / "course", ["homework-1"], tasks=tasks)

    assert str(refusal.value).startswith(f"{tasks}, line {line}: ")
    assert message in str(refusal.value)
    assert not (tmp_path / "course").exists()


@pytest.mark.skipif(os.name != "posix", reason="answers are graded on Linux or macOS")
def test_a_task_that_works_only_in_a_notebook_is_refused(tmp_path):
    code = FUNCTION_AND_PUZZLE.replace("def mistake_with", "class Lengths(tuple):\n    pass\n\n\ndef mistake_with")
    code = code.replace("stored_on_majority(lengths)\n", "stored_on_majority(Lengths(lengths))\n")
    with pytest.raises(RaftLabError, match="passes in a notebook, but not in the grader"):
        assign(LESSONS, tmp_path / "course", ["homework-1"], tasks=write_example(tmp_path, code))


def test_a_puzzle_that_the_clock_solves_is_pointed_out(tmp_path):
    tasks = tmp_path / "tasks.py"
    tasks.write_text(
        "from raft_lab import Cluster\nfrom raft_lab.course import *\n"
        "led = ever(lambda world: any(server.is_leader for server in world.servers.values()))\n"
        "EASY = Puzzle('Elect a leader.', lambda: Cluster(3), {'A server leads.': led}, 3, '')\n"
        "LESSON = Homework('easy')\n"
        "LESSON.puzzle('elect', 'Elect', '', check=EASY, solution=lambda cluster: cluster.run_until(leader=True))\n",
        encoding="utf-8",
    )
    said = []
    assign(LESSONS, tmp_path / "course", ["easy"], tasks=tasks, say=said.append)
    assert said == [f"{tasks}, line 6: students can solve elect by pressing Play.", "easy: elect, 3 points"]


def test_secrets_in_variables_comments_and_helpers_stay_with_the_instructor(tmp_path):
    code = FUNCTION_AND_PUZZLE.replace("def cases(seed):", "def cases(seed):  # secret").replace(
        "HOMEWORK.puzzle(", "def add(check, _):\n    HOMEWORK.puzzle("
    )
    code = code.replace("check=RIVALS", "check=check") + "\nANSWER = 'secret'\nadd(RIVALS, ANSWER)\n"
    handouts = course_of(write_example(tmp_path, f'"""secret"""\n{code}')).handouts
    assert "secret" not in repr(handouts)


def test_a_file_from_windows_gives_the_same_course(tmp_path):
    tasks = write_example(tmp_path)
    plain = course_of(tasks)
    tasks.write_text(EXAMPLE, encoding="utf-8-sig", newline="\r\n")
    assert (course_of(tasks).handouts, course_of(tasks).version) == (plain.handouts, plain.version)


def test_a_notebook_with_a_solution_for_nbgrader_is_refused(tmp_path):
    tasks = write_example(tmp_path)
    (tmp_path / "my-elections.ipynb").write_text(notebook([cell("a", "### BEGIN SOLUTION")]), encoding="utf-8")
    with pytest.raises(RaftLabError, match="cell 1 has 'BEGIN SOLUTION'"):
        course_of(tasks)


def test_a_file_without_tasks_or_among_the_students_files_is_refused(tmp_path):
    (tmp_path / "students").mkdir()
    tasks = write_example(tmp_path / "students", "marks = {'tally': 1}")
    with pytest.raises(RaftLabError, match="neither a variable with a Homework, nor POINTS"):
        course_of(tasks)
    with pytest.raises(RaftLabError, match="students get that folder"):
        assign(LESSONS, tmp_path, tasks=tasks)


def test_the_page_about_own_tasks_is_never_handed_out(tmp_path):
    files = assign(LESSONS, tmp_path, page=True)
    assert not {"your-own-tasks.md", "lecture-notes.md"} & {file.name for file in files}
    assert tmp_path / "students/manual/teaching.md" in files


@pytest.mark.nightly
@pytest.mark.skipif(os.name != "posix", reason="mutants run in the sandbox")
def test_assign_names_the_changes_to_a_solution_that_the_check_does_not_notice(tmp_path, monkeypatch):
    monkeypatch.setattr("raft_lab.tools.grading.own.trial._MAX_MUTANTS", _MAX_MUTANTS)
    said = []
    capped = FUNCTION_AND_PUZZLE.replace(SOLUTION, "return min(longest_first[len(lengths) // 2], 5000)")
    own = read_tasks(write_example(tmp_path, capped))
    try_out(own, ["homework-1"], seed=0, say=said.append)
    [message] = [text for text in said if "does not notice" in text]
    heading, *changes = message.splitlines()
    assert "the check of majority does not notice these changes" in heading
    before = "min(longest_first[len(lengths) // 2], 5000)"
    assert changes == [f"  solution, line 2: {before} → {before.replace('5000', cap)}" for cap in ("5001", "4999")]
