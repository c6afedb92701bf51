"""What the illustrated proofs mark is true of their runs, and the reader builds the same proof in lesson 13."""

import pytest

from lessons.originals import LESSONS
from raft_lab.course.lessons.proof.pictures.contents import contents, leader_completeness, log_matching
from raft_lab.course.lessons.replication.scenes import why_no_leader_loses_the_order, why_one_comparison_is_enough
from raft_lab.view.payload import Json
from raft_lab.view.widget import Picture

pytestmark = pytest.mark.slow

MIA, BEN, NO_OP = (1, 1, "Mia"), (2, 2, "Ben"), (3, 4, "")


class Example:
    """The logs beside one part of an argument. An entry is its index, its term and its customer."""

    def __init__(self, part: Json, moment: Json) -> None:
        self.servers = {server["name"]: server for server in moment["servers"]}
        self.logs = {
            name: [(index, entry["term"], entry["customer"]) for index, entry in enumerate(server["log"], start=1)]
            for name, server in self.servers.items()
        }
        self.marked = {name: [self.logs[name][at - 1] for at in indexes] for name, indexes in part["entries"].items()}
        self.called = {label: name for name, label in (part["labels"] or {}).items()}
        self.voters = [name for name, server in self.servers.items() if server["vote"]]
        self.confirmed = moment.get("confirmed")


def examples_of(picture: Picture) -> list[Example]:
    return [Example(part, picture.moments[part["moment"]]) for line in picture.lines for part in line["parts"]]


def test_log_matching_goes_back_from_the_leaders_entry() -> None:
    written, copied, refused, kept, repeated, whole = examples_of(why_one_comparison_is_enough())

    assert (written.marked, written.servers["S1"]["role"]) == ({"S1": [NO_OP]}, "leader")
    assert refused.marked == {"S1": [BEN], "S3": [(2, 1, "Noor")]}
    assert NO_OP not in refused.logs["S3"]
    for example, entries in ((copied, [NO_OP]), (kept, [BEN, NO_OP]), (repeated, [BEN]), (whole, [MIA, BEN, NO_OP])):
        assert example.marked == {"S2": entries, "S3": entries}
    assert (len(whole.logs["S2"]), len(whole.logs["S3"])) == (4, 3)


def test_the_witness_is_in_both_majorities_and_the_winner_is_their_candidate() -> None:
    for example in examples_of(why_no_leader_loses_the_order()):
        assert example.confirmed == ["S1", "S2", "S3"]
        assert example.called.get("witness", "S3") == "S3"
        if winner := example.called.get("winner"):
            assert (example.servers[winner]["role"], example.voters) == ("candidate", ["S3", "S4", "S5"])


def test_the_witness_stores_the_committed_no_op_before_it_votes_and_keeps_it() -> None:
    supposed, _, stored, kept, *_ = examples_of(why_no_leader_loses_the_order())

    assert supposed.marked == {"S1": [NO_OP]}
    assert stored.servers["S1"]["log"][2]["isCommitted"]
    assert (stored.marked, stored.servers["S3"]["term"], stored.voters) == ({"S3": [NO_OP]}, 4, [])
    assert (kept.marked, kept.servers["S3"]["term"]) == ({"S1": [NO_OP], "S3": [NO_OP]}, 5)


def test_the_run_has_both_cases_of_the_last_line() -> None:
    *_, compared, ends, same, later = examples_of(why_no_leader_loses_the_order())

    for example in (compared, ends):
        assert example.marked == {name: example.logs[name][-1:] for name in example.called.values()}
    assert same.logs["S4"] == [*same.logs["S3"], (4, 4, "Noor")]
    assert same.marked == dict.fromkeys(("S3", "S4"), same.logs["S3"])
    assert (later.logs["S3"][-1], later.logs["S5"][-1]) == (NO_OP, (5, 5, ""))
    assert later.marked == {name: [NO_OP, (5, 5, "")] for name in ("S4", "S5")}


def test_a_printed_proof_has_every_claim_and_reason() -> None:
    pictures = why_one_comparison_is_enough(), why_no_leader_loses_the_order()
    for picture, proof in zip(pictures, (log_matching(), leader_completeness()), strict=True):
        assert len(examples_of(picture)) == len(proof.examples)
        for claim, parts in proof.lines.items():
            assert all(words in str(picture) for words in (claim, *parts))


@pytest.mark.parametrize("file", ["13-prove-it.ipynb", "manual/lecture-notes.md"])
def test_a_text_that_quotes_the_five_lines_has_their_words(file: str) -> None:
    text = (LESSONS / file).read_text(encoding="utf-8").replace("'", "’")

    for number, line in enumerate(contents().lines, start=1):
        assert f"{number}. {line.claim.removesuffix('.')}" in text
