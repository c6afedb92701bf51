"""The generated reference is up to date and complete, shows docstrings faithfully, and gives no solution away."""

import argparse
import doctest
import html
import inspect
import re
from collections import Counter
from importlib import import_module
from pathlib import Path

import mistune
import pytest

import raft_lab
from manual.examples import examples_of
from manual.reference import markdown
from manual.reference.entries import CONTENTS, all_entries, is_internal
from manual.reference.links import links_on
from manual.reference.pages import COMMAND, generated_pages, stored_pages
from manual.reference.sources import parse
from raft_lab import RULES, Cluster, Server
from raft_lab.cli.dispatch import build_parser
from raft_lab.course.folders import lesson_folders
from raft_lab.game import LEVELS
from raft_lab.sim import scenarios
from raft_lab.sim.invariants.of_consensus import CONSENSUS_INVARIANTS
from raft_lab.sim.invariants.of_own_programs import PROGRAM_INVARIANTS
from raft_lab.sim.invariants.of_raft import RAFT_INVARIANTS
from raft_lab.sim.invariants.of_the_shop import SHOP_INVARIANTS

pytestmark = pytest.mark.slow

to_html = mistune.create_markdown(escape=False, plugins=["table", "strikethrough", "math"])


def as_shown(text: str) -> str:
    """Return the words that a reader sees of some Markdown."""
    return " ".join(html.unescape(re.sub(r"<[^>]+>", "", to_html(text))).split())


def entry_called(title: str, module: str = "raft_lab"):
    return next(entry for entry in all_entries() if (entry.title, entry.module) == (title, module))


def test_the_pages_are_up_to_date():
    generated, stored = generated_pages(), stored_pages()
    outdated = sorted(name for name in generated | stored if generated.get(name) != stored.get(name))

    assert not outdated, f"The code has changed since these pages were generated. Run: {COMMAND}"


@pytest.mark.parametrize("package", CONTENTS["packages"])
def test_every_exported_name_is_explained(package):
    module = import_module(package)
    explained = [entry.thing for entry in all_entries()]
    missing = []
    for name in module.__all__:
        thing = getattr(module, name)
        is_a_task = package == "raft_lab.course" and name.isupper()
        is_left_out = is_a_task or f"{package}.{name}".removeprefix("raft_lab.") in CONTENTS["left_out"]
        if not (is_left_out or inspect.ismodule(thing) or any(thing is other for other in explained)):
            missing.append(name)

    assert not missing, "Add these names to tests/manual/reference/contents.toml"


@pytest.mark.parametrize("cls", [Cluster, Server])
def test_inherited_methods_are_explained_once(cls):
    members = inspect.getmembers(cls, lambda member: inspect.isroutine(member) or isinstance(member, property))
    explained = [entry.name for entry in all_entries() if entry.owner is cls]

    assert sorted(explained) == [name for name, _ in members if not (name[0] == "_" or is_internal(cls, name))]


def test_every_rule_invariant_and_scenario_is_listed():
    shown = {name: as_shown(generated_pages()[f"{name}.md"]) for name in ("rules", "invariants", "scenarios")}
    invariants = (*RAFT_INVARIANTS, *CONSENSUS_INVARIANTS, *SHOP_INVARIANTS, *PROGRAM_INVARIANTS)
    functions = [name for name in scenarios.__all__ if name.islower()]

    assert [rule.name for rule in RULES if f"{rule.name} {rule.statement}" not in shown["rules"]] == []
    assert [one.name for one in invariants if f"{one.name} {one.statement}" not in shown["invariants"]] == []
    assert [name for name in functions if name not in shown["scenarios"].split()] == []


def test_every_name_of_a_violation_is_listed():
    """Searches and levels also make violations without an invariant. They name them with constants."""
    package = Path(raft_lab.__file__).parent
    source = "\n".join(path.read_text(encoding="utf-8") for path in package.rglob("*.py"))
    constants = set(re.findall(r"\bViolation\(([A-Z_]+),", source))
    names = {re.search(rf'^{constant} = "(.+?)"', source, flags=re.MULTILINE)[1] for constant in constants}

    assert "Heartbeats" in names
    assert [name for name in names if f"**{name}**" not in generated_pages()["invariants.md"]] == []


def parsers_below(parser):
    yield parser
    for action in parser._actions:
        if isinstance(action, argparse._SubParsersAction):
            for child in action.choices.values():
                yield from parsers_below(child)


def test_every_option_is_in_the_section_of_its_command():
    opening, *sections = generated_pages()["commands.md"].split("\n## ")
    by_command = {section.split("`")[1]: section for section in sections}
    for parser in parsers_below(build_parser()):
        in_its_help = re.findall(r"(?<=\[)--?[a-z][\w-]*", parser.format_usage())
        section = by_command.get(parser.prog, opening)
        assert [option for option in in_its_help if option != "-h" and not re.search(f"{option}[ `]", section)] == []


def test_every_command_has_an_example_and_its_exit_codes():
    for section in generated_pages()["commands.md"].split("\n## ")[1:]:
        assert "```sh" in section
        assert "exit code" in section.lower()


def test_no_word_of_a_docstring_is_lost():
    """griffe drops a line that it does not understand, for example one without a colon below "Args:"."""
    titles = {"Args", "Attributes", "Returns", "Yields", "Raises", "Example"}
    for entry in all_entries():
        if entry.kind != "constant":
            original = inspect.getdoc(entry.thing) or ""
            parts = entry.docstring
            named = [*parts.arguments.items(), *parts.attributes.items(), *parts.errors]
            kept = " ".join([parts.text, parts.result, parts.example, *(" ".join(item) for item in named)])
            lost = Counter(re.findall(r"\w+", original)) - Counter(re.findall(r"\w+", kept))
            assert set(lost) <= titles, entry.title
            assert parts.summary, f"{entry.title} has no docstring"


def test_doctest_finds_every_example():
    """`test_help.py` runs what doctest finds. That leaves out, for example, the docstring of a constant."""
    modules = {getattr(entry.thing, "__module__", "") for entry in all_entries()}
    modules = [import_module(name) for name in modules if name.startswith("raft_lab")]
    tests = [test for module in modules for test in doctest.DocTestFinder().find(module)]
    run = [line for test in tests for line in test.examples if not line.options.get(doctest.SKIP)]
    found = {re.sub(r" +# doctest: .*", "", line.source) for line in run}

    blocks = [block for text in generated_pages().values() for block in examples_of(text) if block.language == "pycon"]
    shown = {line.source for block in blocks for line in doctest.DocTestParser().get_examples(block.code)}
    assert len(blocks) > 100
    assert shown - found == set()


def test_a_result_keeps_the_words_before_a_colon():
    assert parse("Count.\n\nReturns:\n    Two numbers: votes and copies.").result == "Two numbers: votes and copies."


@pytest.mark.parametrize(
    "text", ["a <b> & c &amp;", "2 * 3 * 4", "__init__ and _x_", "[1](2)", "$5 or $6", "~~a~~", r"C:\*", "a | b"]
)
def test_a_text_is_shown_as_it_was_written(text):
    assert as_shown(markdown.table(["Text"], [[markdown.inline(text)]])) == f"Text {text}"


def test_no_page_shows_the_source_of_a_number():
    source = re.compile(r"\{[a-z_]+(\.\w+)*\._?[A-Z][\w.]*\}|\{[\w/]+\.(py|js): ")
    assert [name for name, text in generated_pages().items() if source.search(text)] == []


def test_no_two_anchors_of_a_page_are_alike():
    for name, text in generated_pages().items():
        anchors = Counter(re.findall(r'<a id="([^"]+)">', text))
        assert [anchor for anchor, count in anchors.items() if count > 1] == [], name


def test_a_name_links_to_what_it_means_in_its_own_docstring():
    in_cluster = links_on("python-cluster.md", entry_called("Cluster"))
    in_store = links_on("python-kv.md", entry_called("KV.watch", "raft_lab.kv"))

    assert in_cluster("crash") == "python-actions.md#cluster-crash"
    assert in_cluster("Timing") == "#class-timing"
    assert in_cluster("without") is None  # the argument, not the function
    assert in_store("Watch") == "#class-watch"  # not that of Kubernetes


def test_no_page_gives_a_solution_away():
    solutions = [code for folder in lesson_folders() for code in folder.read("solutions.toml").get("code", {}).values()]
    lines = {line.strip() for solution in solutions for line in solution.splitlines() if len(line.strip()) > 30}
    lines = {line for line in lines if not line.startswith("def ")}  # an exercise names the method to write
    moves = {level.solution for level in LEVELS if level.solution}
    assert len(lines) > 20

    for name, text in generated_pages().items():
        assert [answer for answer in lines | moves if answer in text] == [], name
