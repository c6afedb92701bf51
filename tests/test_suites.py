"""The quick tests and the rest make up the whole, and a run says what it has left out."""

import re
from pathlib import Path

import pytest

from kept_in_ci import PROTECTED, SIDE_SUBJECTS, is_left_to_the_night
from nightly_jobs import JOBS, TESTS, job_of

pytestmark = pytest.mark.slow

PROJECT = Path(__file__).parents[1] / "pyproject.toml"
ONE_OF_EACH_KIND = """
import pytest

@pytest.fixture
def chromium_path(): ...

@pytest.fixture
def page(chromium_path): ...

def test_quick(): ...

def test_browser(page): ...

@pytest.mark.slow
def test_slow(): ...

@pytest.mark.external
def test_external(): ...

@pytest.mark.nightly
def test_nightly(): ...
"""
SAMPLED = """
import pytest

@pytest.mark.sample(3)
@pytest.mark.parametrize("number", range({count}))
def test_it(number): ...
"""


@pytest.fixture
def run(pytester, monkeypatch):
    """Return a function that runs some tests with our plugins and settings."""
    monkeypatch.setenv("PYTHONPATH", str(Path(__file__).parent))
    monkeypatch.setenv("PYTEST_DISABLE_PLUGIN_AUTOLOAD", "1")
    monkeypatch.delenv("CI", raising=False)
    pytester.makepyprojecttoml(PROJECT.read_text(encoding="utf-8"))
    plugins = ["-pxdist.plugin", "-psuites", "-pscheduling", "-pneeds"]
    return lambda tests, *options: pytester.runpytest_subprocess(pytester.makepyfile(tests), "-rp", *plugins, *options)


@pytest.mark.parametrize(
    ("options", "expected"),
    [
        ("--suite=quick", {"quick"}),
        ("--suite=rest", {"browser", "slow", "external"}),
        ("", {"quick", "browser", "slow", "external"}),
        ("--suite=rest --nightly", {"browser", "slow", "external", "nightly"}),
        ("-m nightly", {"nightly"}),
    ],
)
def test_the_options_choose_the_tests(run, options, expected):
    lines = run(ONE_OF_EACH_KIND, *options.split()).outlines
    assert {line.rpartition("::test_")[2] for line in lines if line.startswith("PASSED")} == expected


def test_a_sample_always_has_the_same_cases_and_the_others_run_at_night(run):
    def passed(count, *options):
        test = SAMPLED.format(count=count)
        return {line for line in run(test, *options).outlines if line.startswith("PASSED")}

    sample = passed(20)
    assert len(sample) == 3
    assert len(sample & passed(21)) >= 2
    assert len(sample | passed(20, "-m", "nightly")) == 20


def test_a_sample_can_have_cases_for_each_value_of_a_parameter(run):
    test = SAMPLED.format(count=5).replace("(3)", '(2, per="task")\n@pytest.mark.parametrize("task", "abc")')
    lines = run(test.replace("(number)", "(number, task)")).outlines
    assert sorted(re.search(r"\b[abc]\b", line.partition("[")[2])[0] for line in lines if "PASSED" in line) == [
        *"aabbcc"
    ]


def test_the_night_can_take_a_second_sample_and_an_option_runs_every_case(run):
    test = SAMPLED.format(count=20).replace("(3)", "(3)\n@pytest.mark.at_night(4)")
    run(test, "--nightly").assert_outcomes(passed=7)
    run(test, "--every-case").assert_outcomes(passed=20)


def test_ci_runs_one_theme_and_seed_of_each_slow_case_and_the_night_all_others(run):
    test = """
        import pytest

        @pytest.mark.slow
        @pytest.mark.at_night(1)
        @pytest.mark.parametrize("theme", ["light", "dark"])
        @pytest.mark.parametrize("seed", range(3))
        @pytest.mark.parametrize("task", "ab")
        def test_it(theme, seed, task): ...
    """
    assert sorted(line.partition("[")[2][0] for line in run(test).outlines if "PASSED" in line) == ["a", "b"]
    run(test, "-m", "nightly").assert_outcomes(passed=10)


@pytest.mark.parametrize(
    ("test", "is_nightly"),
    [
        ("replay/test_times.py::test_it", True),
        ("replay/test_masking.py::test_it", False),
        ("grading/test_quiz_on_paper.py::test_it", True),
        ("grading/test_sandbox.py::test_it", False),
        ("programs/test_levels.py::test_a_correct_program_passes[1]", False),
        ("sim/test_tape.py::test_it", False),
    ],
)
def test_of_a_side_subject_ci_keeps_a_whole_use_and_what_is_protected(test, is_nightly):
    assert is_left_to_the_night(test) == is_nightly


def test_the_tests_that_ci_must_keep_still_exist():
    for name in (*PROTECTED, *(name for subject in SIDE_SUBJECTS.values() for name in subject.whole_use)):
        path, _, function = name.partition("::")
        assert (TESTS / path).exists()
        assert not function or f"def {function}(" in (TESTS / path).read_text(encoding="utf-8")


@pytest.mark.parametrize("arguments", ["None", '3, per="nmuber"'])
def test_a_wrong_sample_is_refused(run, arguments):
    run(SAMPLED.format(count=5).replace("(3)", f"({arguments})")).stderr.fnmatch_lines(["*test_it*needs a number*"])


def test_functions_that_run_only_at_night_come_before_repetitions(run):
    tests = SAMPLED.format(count=4) + "@pytest.mark.nightly\ndef test_only_at_night(): ..."

    passed = [line.rpartition("::test_")[2] for line in run(tests, "-m", "nightly").outlines if "PASSED" in line]

    assert [name.partition("[")[0] for name in passed] == ["only_at_night", "it"]


@pytest.mark.parametrize(
    ("file", "job"),
    [
        ("check/relatives/test_quorum_pairs.py", "check"),
        ("test_colab.py", "others"),
        ("a_new_folder/test_it.py", "others"),
    ],
)
def test_each_file_belongs_to_one_nightly_job(file, job):
    assert job_of(TESTS / file) == job


def test_each_nightly_job_has_its_files_and_github_starts_it():
    assert [path for paths in JOBS.values() for path in paths if not (TESTS / path).exists()] == []
    workflow = PROJECT.with_name(".github") / "workflows" / "nightly.yml"
    if workflow.exists():  # a source distribution lacks it
        assert f"job: [{', '.join(JOBS)}]" in workflow.read_text(encoding="utf-8")


def test_a_job_runs_its_nightly_tests_and_no_others(pytester, monkeypatch):
    def collected(*arguments):
        lines = pytester.runpytest_subprocess("--collect-only", "-q", "-n0", *arguments).outlines
        return {line for line in lines if "::" in line}

    monkeypatch.chdir(TESTS.parent)
    few_files = "--ignore-glob=tests/*/test_[!m]*"  # to collect all of them takes long
    folders = [f"tests/{folder}" for folder in JOBS["check"]]
    assert collected("--job", "check", few_files) == collected("-m", "nightly", *folders, few_files) != set()


@pytest.mark.parametrize("other_choice", ["tests/raft", "--since=HEAD"])
def test_a_job_cannot_be_combined_with_another_choice_of_tests(pytester, monkeypatch, other_choice):
    monkeypatch.chdir(TESTS.parent)
    done = pytester.runpytest_subprocess("--job", "check", other_choice)

    assert "write -m nightly" in done.stderr.str()


def test_with_durations_a_run_lists_its_folders_and_its_slowest_files(run):
    result = run(ONE_OF_EACH_KIND, "--durations=1", "-n2")
    result.stdout.fnmatch_lines(["*= time by folder =*", "*s ."], consecutive=True)
    result.stdout.fnmatch_lines(["*= slowest files =*", "*s test_with_durations*.py"], consecutive=True)


def test_the_quick_suite_says_what_it_left_out_even_if_workers_ran_it(run):
    printed = run(ONE_OF_EACH_KIND, "--suite=quick", "-n2").stdout
    printed.fnmatch_lines(["*leaves out slower tests*", "*`--suite all`*"])


def test_no_test_falls_between_the_suites(run):
    test = "import pytest\npytestmark = pytest.mark.slow\npytestmark = []\ndef test_it(): ..."
    run(test, "--suite=rest").stderr.fnmatch_lines(["*test_it would run in no suite*"])


def test_a_missing_program_skips_a_test_but_fails_it_in_ci(run, monkeypatch):
    test = "import needs, pytest\n@pytest.mark.external\ndef test_it(): needs.program('no-such-program')"
    run(test).assert_outcomes(skipped=1)
    monkeypatch.setenv("CI", "true")
    run(test).assert_outcomes(failed=1)


def test_a_quick_test_may_not_ask_for_a_program_even_if_it_is_there(run):
    result = run("import needs, sys\ndef test_it(): needs.program(sys.executable)")
    result.assert_outcomes(failed=1)
    result.stdout.fnmatch_lines(["*mark it with @pytest.mark.external*"])
