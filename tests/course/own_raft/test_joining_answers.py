"""Each answer was written alone. In the file, it keeps its words and its meaning beside all others."""

import pytest

from course.answer_cells import answer as defined_by, handed_in
from course.own_rafts import shop_with, solution, solutions, text_with
from raft_lab import Cluster
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.own_raft import program
from raft_lab.course.own_raft.sections import BY_TASK, HANDLERS, OF_THE_STACK
from raft_lab.course.own_raft.text import layout
from raft_lab.course.own_raft.text.joining import with_ours
from raft_lab.course.own_raft.text.layout import BrokenFile, CannotJoin

pytestmark = pytest.mark.slow

VOTES = """
    def on_request_vote(self, m):
        is_free = m.term == self.current_term and self.voted_for in (None, m.src)
        granted = is_free and self.log_is_up_to_date(m.last_log_index, m.last_log_term)
        if granted:
            self.voted_for = m.src
            self.reset_election_timer()
            {also}
        self.send(RequestVoteReply(self.id, m.src, self.current_term, granted))
"""
COUNTS = """
    def on_request_vote_reply(self, m):
        if isinstance(self.role, Candidate) and m.term == self.current_term and {condition}:
            self.role = Candidate(self.role.votes | {{m.src}})
            if self.has_quorum(self.role.votes):
                self.become_leader()
"""


def cell(task, members, above=""):
    """Return the class of a cell with these members, and with some code above it."""
    graded = GRADED[task]
    imports = f"from raft_lab import Candidate, RequestVoteReply\nfrom raft_lab.course import {graded.called}"
    return defined_by(graded, f"{imports}\n{above}\nclass {graded.defines}({graded.called}.base):{members}")


def votes(also="pass", more="", above=""):
    return {"request-vote": cell("request-vote", VOTES.format(also=also) + more, above)}


def counts(condition="m.vote_granted", more="", above=""):
    return {"tally": cell("tally", COUNTS.format(condition=condition) + more, above)}


def elected(answers):
    cluster = Cluster(3, server=shop_with(answers))
    cluster.timeout("S1")
    cluster.deliver_all()
    assert cluster.leader == "S1"
    return cluster


def test_a_new_file_borrows_each_method_in_one_visible_line():
    blank = layout.blank()
    assert all(f"    {name} = Handlers.{name}  # not mine yet\n" in blank for name in HANDLERS)
    assert program.run(blank).defined("MyShop").borrowed == HANDLERS


def test_the_file_has_the_students_comments_and_layout_but_not_our_hints():
    written = "# The vote too, or I could vote twice!\nreturn dict(current_term = self.current_term,\n  log=self.log)"
    text = text_with({"persist": handed_in(GRADED["persist"], written)})
    assert layout.text_of(text, BY_TASK["persist"]) == (
        "    def persist(self):\n"
        "        # The vote too, or I could vote twice!\n"
        "        return dict(current_term = self.current_term,\n"
        "          log=self.log)"
    )


def test_the_order_of_the_passes_does_not_matter():
    assert text_with(solutions()) == text_with(dict(reversed(solutions().items())))


def test_an_answer_replaces_only_its_own_section():
    edited = text_with(solutions(["start-election"])).replace(
        "self.voted_for = self.id", "self.voted_for = self.id  # me"
    )
    text = text_with(solutions(["higher-term"]), edited)
    assert "self.voted_for = self.id  # me" in text
    assert text.count("def observe_term") == 1
    assert "Handlers.observe_term" not in text


def test_two_answers_may_give_one_name_to_different_methods_and_fields():
    voter = votes(
        "self.seen += self.helper()", '\n    volatile = {"seen": 0}\n    def helper(self):\n        return 7\n'
    )
    counter = counts(
        "self.helper(m)",
        '\n    volatile = {"seen": set()}\n'
        "    def helper(self, m):\n        self.seen.add(m.src)\n        return m.vote_granted\n",
    )
    cluster = elected(voter | counter)
    assert cluster["S2"].extra["seen"] == 7
    assert cluster["S1"].extra["seen_2"] == {"S2"}


def test_two_answers_may_give_one_name_to_different_functions_and_constants():
    voter = votes("assert fits(m) == 1", above="LIMIT = 1\ndef fits(m):\n    return LIMIT")
    counter = counts("fits(m) == 2", above="LIMIT = 2\ndef fits(m):\n    return LIMIT * m.vote_granted")
    elected(voter | counter)
    assert "def fits_2(m):\n    return LIMIT_2 * m.vote_granted" in text_with(voter | counter)


def test_two_answers_share_a_helper_that_is_the_same_in_both():
    helper = "\n    def is_current(self, m):\n        return m.term == self.current_term\n"
    answers = votes("assert self.is_current(m)", helper) | counts("m.vote_granted and self.is_current(m)", helper)
    elected(answers)
    assert text_with(answers).count("def is_current") == 1


def test_a_helper_stays_when_its_section_is_replaced_and_another_one_uses_it():
    helper = "\n    def is_current(self, m):\n        return m.term == self.current_term\n"
    both = text_with(votes("assert self.is_current(m)", helper) | counts("self.is_current(m)", helper))
    assert text_with(solutions(["request-vote"]), both).count("def is_current") == 1


def test_a_helper_may_have_the_name_of_one_that_only_our_answer_calls():
    own_meaning = "\n    def tally(self, m):\n        return m.vote_granted\n"
    elected(counts("self.tally(m)", own_meaning))


def test_two_answers_may_import_different_things():
    voter = votes("assert floor(1.5) == 1", above="from math import floor")
    counter = counts("math.ceil(0.5) == m.vote_granted", above="import math")
    elected(voter | counter)


def test_an_answer_may_extend_an_earlier_one():
    first = f"from raft_lab.course import REQUEST_VOTE\nclass First(REQUEST_VOTE.base):{VOTES.format(also='pass')}"
    helper = "    def is_yes(self, m):\n        return m.vote_granted\n"
    second = f"class Counts(First):{COUNTS.format(condition='self.is_yes(m)')}"
    imports = "from raft_lab import Candidate, RequestVoteReply"
    answers = {"tally": defined_by(GRADED["tally"], f"{imports}\n{first}{helper}{second}")}
    assert elected(answers).world.behaviour.written == ("on_request_vote_reply",)


def test_an_answer_that_calls_ours_is_named_as_borrowing_it():
    answer = cell("up-to-date", "\n    def log_is_up_to_date(self, *a):\n        return super().log_is_up_to_date(*a)")
    assert "log_is_up_to_date" in shop_with({"up-to-date": answer}).borrowed


@pytest.mark.parametrize(
    ("method", "whose"), [("has_quorum", "belongs to “What a quorum is”"), ("quorum_min", "belongs to the engine")]
)
def test_an_answer_cannot_replace_a_method_that_is_not_its_own(method, whose):
    with pytest.raises(CannotJoin, match=f"`{method}`, which {whose}"):
        text_with(counts(more=f"\n    def {method}(self, servers):\n        return True\n"))


def test_a_function_may_have_another_name_than_in_the_draft():
    names = "def fence(seen, token):\n    return token >= seen, max(seen, token)\nmay_write = fence"
    text = text_with({"may-write": defined_by(GRADED["may-write"], names)})
    assert program.run(text).defined("may_write")(2, 1) == (False, 2)


@pytest.mark.parametrize(
    ("old", "new", "message"),
    [
        ("class MyRaft(Handlers):", "class MyRaft(Handlers)", r"has a mistake in line 1\d: expected ':'"),
        ("# --- 01 Count the votes ---", "", "lacks the line “# --- 01 Count the votes ---”"),
        ("01 Keep the leader", "01 Count the votes", "has the heading “01 Count the votes” twice"),
        (
            "follow = Handlers.follow",
            "on_request_vote_reply = None",
            "defines on_request_vote_reply outside its section",
        ),
        ("    follow = Handlers.follow", "", "MyRaft has no follow. Write it, or borrow ours"),
        ("# --- The servers ---", "# --- The servers ---\nwhile True: pass", "stops with an error"),
    ],
)
def test_a_broken_file_gets_a_message_that_names_the_cause(old, new, message):
    with pytest.raises(BrokenFile, match=message):
        text_with({"tally": solution("tally")}, layout.blank().replace(old, new))


# Odd but valid answers

PLAIN = COUNTS.format(condition="m.vote_granted")
IS_YES = "\n    def is_yes(self, m):\n        return m.vote_granted\n"
IS_NO = "\n    def is_yes(self, m):\n        return False\n"


@pytest.mark.parametrize("indent", ["  ", "\t", "    ", "        "])
@pytest.mark.parametrize(
    "ending",
    [
        '{0}{0}words = """a\nb\n{0}c"""\n{0}{0}assert words.split("\\n") == ["a", "b", {0!r} + "c"]\n',
        "# print(m)\n{0}{0}pass\n",
        "{0}{0}# --- debugging ---\n{0}{0}checked = True\n",
        "{0}{0}# --- 01 Count the votes ---\n{0}{0}checked = True\n",
        '{0}{0}words = """\nclass MyRaft:\n# --- 01 Keep the leader ---\n"""\n{0}{0}assert "Keep" in words\n',
    ],
)
def test_an_answer_in_any_layout_keeps_its_meaning_and_is_later_replaced_as_a_whole(indent, ending):
    answers = {"tally": cell("tally", PLAIN.replace("    ", indent) + ending.format(indent))}
    elected(answers)
    later = solutions(["heartbeats", "tally"])
    assert text_with(later, text_with(answers)) == text_with(later)


def test_a_renamed_property_keeps_its_setter():
    voter = votes("assert not self.is_ready", "\n    @property\n    def is_ready(self):\n        return False\n")
    both = "\n    @property\n    def is_ready(self):\n        return True\n"
    both += "    @is_ready.setter\n    def is_ready(self, value):\n        pass\n"
    elected(voter | counts("self.is_ready", both))


def test_fields_that_are_declared_with_dict_stay_apart():
    voter = votes("self.seen += 1", "\n    volatile = dict(seen=0)\n")
    assert elected(voter | counts("self.seen == 'no'", "\n    volatile = dict(seen='no')\n"))["S2"].extra["seen"] == 1


@pytest.mark.parametrize(
    ("first", "second"),
    [
        (lambda: votes("self.is_yes(m)", IS_NO), lambda: counts("(me := self) and me.is_yes(m)", IS_YES)),
        (
            lambda: votes("floor(1)", above="def floor(x):\n    return 0"),
            lambda: counts("floor(1.5)", above="from math import floor"),
        ),
        (
            lambda: votes("f()", above="def f():\n    return 0"),
            lambda: counts(
                "f() + g()", above="def f():\n    return 0.0\ndef g():\n    def f(): return 1\n    return f()"
            ),
        ),
    ],
)
def test_an_answer_is_refused_if_one_of_its_names_would_mean_another_answers_helper(first, second):
    with pytest.raises(CannotJoin, match="already has something else called"):
        text_with(first() | second())


def test_a_decorated_handler_is_in_the_file_once_as_it_was_typed():
    decorator = "import functools\ndef loud(f):\n    @functools.wraps(f)\n    def inner(*a):\n        return f(*a)\n"
    answers = {"tally": cell("tally", "\n    @loud" + PLAIN, decorator + "    return inner")}
    elected(answers)
    assert text_with(answers).count("def on_request_vote_reply") == text_with(answers).count("def inner") == 1


def test_a_variable_of_the_cell_stays_out_if_only_a_local_one_has_its_name():
    assert "scratch" not in text_with(counts(above="m = 'scratch'"))


@pytest.mark.parametrize(
    "lines",
    [
        "on_request_vote_reply = Handlers.tally",
        "def on_request_vote_reply(self, m):\n        self.tally(m)",
        "def on_request_vote_reply(self, m):\n        self.go(m)\n"
        "    def go(self, m):\n        super().on_request_vote_reply(m)",
    ],
)
def test_an_edit_that_leaves_the_job_to_our_code_is_named_as_borrowing_it(lines):
    text = layout.blank().replace("on_request_vote_reply = Handlers.on_request_vote_reply", lines)
    assert "on_request_vote_reply" in program.run(text).defined("MyShop").borrowed


# Odd edits


@pytest.mark.parametrize("indent", ["  ", "\t"])
def test_a_file_with_another_indentation_is_told_so(indent):
    with pytest.raises(BrokenFile, match="by four spaces"):
        text_with(solutions(["tally"]), text_with(solutions(["request-vote"])).replace("    ", indent))


def test_the_servers_stay_although_their_heading_is_gone():
    text = text_with(solutions(["may-write"]), layout.blank().replace("# --- The servers ---", ""))
    assert program.run(text).defined("MyShop")


def test_borrowing_restores_an_import_that_a_linter_has_removed():
    text = text_with(solutions([section.task for section in OF_THE_STACK])).replace("BORROWED, ", "")
    assert not program.run(with_ours(text, BY_TASK["increment"]).file).is_own(BY_TASK["increment"])
