"""How facts become sentences and captions, and how a state machine's own words are checked."""

import sys

import pytest

from raft_lab import Server
from raft_lab.raft import Configuration, messages as rpc
from raft_lab.raft.vocabulary import Vocabulary
from raft_lab.sim.narration.captions.choice import Caption, caption_of, during, leading_fact
from raft_lab.sim.narration.captions.details import share_of
from raft_lab.sim.narration.facts.commands import operations
from raft_lab.sim.narration.facts.server_step import entry_at, holders_of
from raft_lab.sim.narration.machine_words import MachineWords, has_own_words, words_of
from raft_lab.sim.narration.wording import WORDS, Entries, Fact, message_name, message_text, shortened, tell
from sim.narration.prepared import append, confirmation, entries, follower, log_of, refusal, servers, world
from sim.told import CLUSTER, S1, S2, S3, About, in_words, wording_tables

# --- Sentences ---


@pytest.fixture
def own_words(monkeypatch):
    """Give some facts short words, so that a test can show how they are joined."""
    for kind, template in {
        "new_term": "enters term {term}",
        "gives_up": "yields",
        "timer_ran_out": "Time is up.",
        "because_leads": "because it leads",
        "although_shorter": "although it knows more",
        "campaigns": "stands and asks",
    }.items():
        monkeypatch.setitem(WORDS, kind, WORDS[kind]._replace(template=template))


def test_neighboring_phrases_about_one_server_share_a_sentence(own_words):
    moves, gives_up = S2.new_term(term=2), S2.gives_up()
    assert in_words(moves, gives_up) == "S2 enters term 2 and yields."
    assert in_words(gives_up, S1.gives_up(), S3.gives_up()) == "S2 yields. S1 yields. S3 yields."
    assert (
        in_words(gives_up, S2.timer_ran_out(), gives_up, moves) == "S2 yields. Time is up. S2 yields and enters term 2."
    )


def test_a_comma_ends_a_long_phrase_before_the_last_one(own_words):
    moves, gives_up, leads = S2.new_term(term=2), S2.gives_up(), S2.because_leads()
    assert in_words(gives_up, leads) == "S2 yields because it leads."
    assert in_words(moves, gives_up, leads, moves) == "S2 enters term 2, yields because it leads, and enters term 2."
    assert in_words(gives_up, leads, moves, gives_up) == "S2 yields because it leads, enters term 2 and yields."
    assert in_words(gives_up, S2.although_shorter(), moves) == "S2 yields, although it knows more, and enters term 2."
    assert in_words(S2.campaigns(), gives_up) == "S2 stands and asks, and yields."


def test_the_most_important_rule_is_shown_wherever_its_fact_stands():
    moves, votes, idle = (
        Fact("new_term", "S2", {"term": 2}),
        Fact("votes", "S2", {"candidate": "S1"}),
        Fact("does_nothing", "S2"),
    )
    assert tell([moves, votes]).section == tell([votes, moves]).section == "§5.2, §5.4.1"
    assert tell([Fact("because_leads", "S2"), moves]).section == "§5.1"
    assert (tell([idle]).rule, tell([idle]).facts) == ("", (idle,))
    assert leading_fact([Fact("restarts_timer"), moves, votes, idle]) is votes
    assert leading_fact([Fact("restarts_timer")]) is None


def test_a_range_of_entries_includes_both_ends():
    assert [index for index in range(7) if Entries(2, 4).has(index)] == [2, 3, 4]
    assert [str(Entries(2, last)) for last in (2, 3, 4)] == ["entry 2", "entries 2 and 3", "entries 2 to 4"]


def test_long_values_are_shortened_so_that_the_command_stays_readable():
    assert shortened(f"set x {'a' * 47}") == f"set x {'a' * 47}"
    assert shortened(f"set {'a' * 48} 1") == f"set {'a' * 24}… 1"
    assert shortened(f"put '{'a ' * 24}' now") == f"put '{'a ' * 12}…' now"
    assert shortened("a " * 100) == "a " * 100
    assert shortened("a " * 100 + "b") == "a " * 100 + "…"


def test_a_message_is_named_and_described_by_what_it_says():
    for message, key, carried in [
        (rpc.RequestVote("S1", "S2", 3, 0, 0), "RequestVoteOfEmptyLog", ""),
        (rpc.RequestVote("S1", "S2", 3, 1, 2), "RequestVote", ""),
        (rpc.RequestVoteReply("S1", "S2", 3, True), "RequestVoteReply", ""),
        (rpc.RequestVoteReply("S1", "S2", 3, False), "RequestVoteRefusal", ""),
        (rpc.VoteWithEntries("S1", "S2", 3, True, entries("1:a")), "VoteWithEntries", "1 entry"),
        (rpc.PreVoteReply("S1", "S2", 3, True), "PreVoteReply", ""),
        (rpc.PreVoteReply("S1", "S2", 3, False), "PreVoteRefusal", ""),
        (append("S1", "S2", 3), "Heartbeat", ""),
        (append("S1", "S2", 3, "3:a 3:b", after=(1, 1)), "AppendEntries", "2 entries"),
        (confirmation("S1", "S2", 3, 4), "AppendEntriesReply", ""),
        (refusal("S1", "S2", 3), "AppendEntriesRefusal", ""),
    ]:
        assert message_name(message) == S1.message(key)
        assert message_text(message) == wording_tables()["lines"][key].format(m=message, entries=carried)


def test_a_programs_message_is_shown_as_the_program_wrote_it():
    class TimeoutNow(rpc.TimeoutNow):
        line: str

    assert message_text(TimeoutNow("S1", "S2", 3, '{"type": "go"}')) == '{"type": "go"}'


# --- Captions ---


def test_a_caption_takes_the_first_text_that_is_short_enough():
    empty = CLUSTER.asks_to_run(client="", request="")

    def asks(headline_chars, reason_chars):
        client, request = "c" * (headline_chars - len(empty.headline)), "r" * (reason_chars - len(empty.reason))
        return caption_of(Fact("asks_to_run", data={"client": client, "request": request}))

    assert [len(text) for text in asks(54, 120)] == [54, 120]
    assert asks(55, 121) == (CLUSTER.asks_to_run().headline, CLUSTER.asks_to_run().reason)


def test_a_last_text_is_cut_only_if_it_is_far_too_long():
    fits = "S" * (160 - len(About("").is_killed().headline))
    too_long = fits + "S"
    assert caption_of(Fact("is_killed", fits)).headline == About(fits).is_killed().headline
    assert caption_of(Fact("is_killed", too_long)).headline == About(too_long).is_killed().headline[:160] + "…"


def test_a_lasting_condition_keeps_the_steps_reason_only_if_it_fits():
    condition = Caption("Two leaders.", "Why.")
    assert during(condition, Caption("Step.", "x" * 114)) == ("Two leaders.", "Step. " + "x" * 114)
    assert during(condition, Caption("Step.", "x" * 115)) == ("Two leaders.", "Step.")


def test_a_share_of_the_voters_counts_both_groups_but_no_learner():
    joint = Configuration(servers("34"), servers("12"), servers("5"))
    assert [share_of(servers(digits), joint) for digits in ("", "15", "135", "1234")] == [
        "",
        "",
        "Two of four",
        "All four",
    ]


# --- What facts ask about logs ---


def test_entries_in_a_snapshot_or_beyond_the_end_are_unknown():
    log = log_of("1:a 1:b 1:c 1:d", snapshot=1)
    assert [entry_at(log, index) for index in range(7)] == [None, None, *entries("1:b 1:c 1:d"), None, None]
    assert operations(log, Entries(2, 4)) == {2: "b", 3: "c", 4: "d"}
    assert operations(log, Entries(1, 3)) == operations(log, Entries(3, 5)) == {}


def test_a_holder_has_the_same_log_up_to_an_index_on_its_disk():
    log = "1:a 1:b 1:c"
    states = [follower("S1", 2, log), follower("S2", 2, log, written="1:a 1:b"), follower("S3", 2, "1:a 2:x 2:y 2:z")]
    assert [holders_of(world(*states), "S1", index) for index in (1, 2, 3, 4)] == list(
        map(servers, ["123", "12", "1", ""])
    )


# --- A state machine's own words ---


def saying(words):
    """Return the checked words of a vocabulary whose methods all return `words`, or call it."""

    def method(*_):
        return words() if callable(words) else words

    methods = dict.fromkeys(("request", "slip", "answer", "name", "asking", "hearing"), method)
    return MachineWords(type("Mine", (Vocabulary,), methods)())


def texts(words):
    op = "set x 1"
    return [words.request(op), words.answer(op, "1"), words.name(op), words.asking(op), words.hearing(op, "1")]


STANDARD_TEXTS = ["set x 1", "OK", "", "", ""]


def test_own_words_are_used_without_a_final_period():
    assert texts(saying("Ada writes. ")) == [*["Ada writes. "] * 3, "Ada writes", "Ada writes"]
    assert texts(saying("a" * 80)) == ["a" * 80] * 5
    assert texts(saying("a" * 81)) == ["a" * 81, "a" * 81, "", "", ""]


def test_own_words_that_fail_or_are_no_line_of_text_give_way_to_the_standard_ones():
    for words in (None, 7, " ", "two\nlines", "\U000e0001", lambda: 1 / 0, sys.exit):
        assert texts(saying(words)) == STANDARD_TEXTS


def test_a_slip_is_two_lines_of_which_the_second_may_be_empty():
    assert saying(("a", "b")).slip("set x 1") == ("a", "b")
    assert saying(["a", ""]).slip("set x 1") == ("a", "")
    for lines in ("ab", ("a",), ("a", "b", "c"), ("", "b"), ("a", None), ("a", "b\n")):
        assert saying(lines).slip("set x 1") == ("x", "= 1")


def test_a_vocabulary_may_be_named_without_creating_it():
    class Diary(Vocabulary):
        def name(self, op):
            return "a note"

    for declared, is_own in [(Diary, True), (Diary(), True), (Vocabulary, False), (dict, False), ("words", False)]:
        server = type("Worded", (Server,), {"vocabulary": declared})
        assert has_own_words(server) == is_own
        assert words_of(server).name("set seat14 Ben") == ("a note" if is_own else "Ben's order")
