"""The labs of lesson 02 do what its text says."""

from pathlib import Path

import pytest

from raft_lab import AppendEntries, AppendEntriesReply, Cluster, Server, Shop
from raft_lab.course import APPEND_ENTRIES, BACK_UP, FIGURE_8_RUN
from raft_lab.course.exercises.feedback.card import card_of
from raft_lab.course.lessons.replication.pictures.mos_shop import after_bens_ticket, before_bens_order
from raft_lab.course.lessons.replication.scenes import after_bens_order, serving_ben
from raft_lab.course.lessons.replication.tasks import BEN_LOSES_HIS_SEAT
from raft_lab.sim.scenarios import Director

EARLIER_SOLUTION = (
    "raft-lab-way:1;deliver:S1>S3;deliver:S3>S1;deliver:S1>S3;crash:S1;restart:S5;timeout:S5;"
    "timeout:S5;deliver:S5>S3#13;deliver:S3>S5;deliver:S5>S4#14;deliver:S4>S5;deliver:S5>S3#19;"
    "deliver:S3>S5;deliver:S5>S3#22;end=f7cbf3"
)


def ticket_holders(cluster: Cluster) -> list[str]:
    return [ticket.customer for ticket in cluster.world.customers.tickets()]


def test_mo_sends_the_ticket_only_when_the_reply_has_arrived() -> None:
    cluster = before_bens_order(copies=2)
    director = Director(cluster).order("Ben", 14, "S1").deliver("S1", "S2")
    assert ticket_holders(cluster) == []
    director.deliver("S2", "S1")
    assert ticket_holders(cluster) == ["Ben"]


def test_with_five_copies_a_customer_waits_until_a_crashed_server_is_back() -> None:
    cluster = after_bens_ticket(5)
    cluster.crash("S5")
    cluster.order("Cleo", seat=15)
    cluster.run(1000)
    assert ticket_holders(cluster) == ["Ben"]
    cluster.restart("S5")
    cluster.run(200)
    assert ticket_holders(cluster) == ["Ben", "Cleo"]


@pytest.mark.parametrize("copies", [0, 6, "2", True])
def test_an_impossible_number_of_copies_is_refused(copies: int) -> None:
    with pytest.raises(ValueError, match="from 1 to 5 copies"):
        after_bens_ticket(copies)


def test_a_run_of_mos_shop_can_be_saved_and_opened(tmp_path: Path) -> None:
    after_bens_ticket(2).save(tmp_path / "run.json")
    assert ticket_holders(Cluster.load(tmp_path / "run.json")) == ["Ben"]


@pytest.mark.slow
@pytest.mark.parametrize("steps", [3, 4, 5, 6])
def test_the_hints_solve_figure_8_even_if_the_reader_is_a_little_late(steps: int) -> None:
    cluster = BEN_LOSES_HIS_SEAT.begin()
    cluster.step(steps)
    cluster.crash("S1")
    cluster.restart("S5")
    cluster.timeout("S5")
    cluster.run(100)

    assert FIGURE_8_RUN.check(BEN_LOSES_HIS_SEAT.check(cluster).way).passed
    assert ticket_holders(cluster) == []
    assert cluster.violations == []


def test_figure_8_says_when_the_reader_is_too_late() -> None:
    cluster = BEN_LOSES_HIS_SEAT.begin()
    cluster.run(200)
    assert BEN_LOSES_HIS_SEAT.progress(cluster).summary.startswith("Too late")


def test_figure_8_says_so_as_soon_as_the_no_op_is_on_a_majority() -> None:
    cluster = BEN_LOSES_HIS_SEAT.begin()
    Director(cluster).ask("S1", "S3", "AppendEntries", times=3).attempt("heartbeat", "S1").deliver("S1", "S2")
    cluster.crash("S1")
    assert BEN_LOSES_HIS_SEAT.progress(cluster).summary.startswith("Too late: three servers would refuse")


def test_figure_8_says_when_the_reader_is_too_early() -> None:
    cluster = BEN_LOSES_HIS_SEAT.begin()
    Director(cluster).lose_all().attempt("crash", "S1").attempt("restart", "S5").attempt("timeout", "S5")
    cluster.run(200)
    assert BEN_LOSES_HIS_SEAT.progress(cluster).summary.startswith("Too early")


def test_a_solution_of_the_earlier_puzzle_still_counts() -> None:
    assert FIGURE_8_RUN.check(EARLIER_SOLUTION).passed


class NeverCommits(Shop):
    def advance_commit_index(self) -> None:
        pass


def test_two_copies_and_their_replies_get_ben_his_ticket() -> None:
    cluster = after_bens_order()
    assert "choose Deliver" in serving_ben(cluster).summary
    Director(cluster).ask("S1", "S2").deliver("S1", "S5")
    assert serving_ben(cluster).summary.startswith("Messages so far: 3.")
    cluster.deliver("S5", "S1")
    assert serving_ben(cluster).solved
    cluster.deliver_all()
    assert serving_ben(cluster).solved


def test_play_delivers_more_messages_than_bens_ticket_needs() -> None:
    cluster = after_bens_order()
    cluster.run(100)
    progress = serving_ben(cluster)
    assert not progress.solved
    assert "Fewer are enough" in progress.summary


class OneByOne(BACK_UP.base):  # type: ignore[misc, name-defined]
    def refuse_entries(self, m: AppendEntries) -> None:
        self.acknowledge(m, False, conflict_index=m.prev_log_index)

    def retry_from(self, m: AppendEntriesReply) -> int:
        return m.conflict_index


class ByTerms(BACK_UP.base):  # type: ignore[misc, name-defined]
    def refuse_entries(self, m: AppendEntries) -> None:
        index = min(m.prev_log_index, self.log.last_index + 1)
        while 1 < index <= self.log.last_index and self.log.term(index - 1) == self.log.term(index):
            index -= 1
        self.acknowledge(m, False, conflict_index=index)

    def retry_from(self, m: AppendEntriesReply) -> int:
        return m.conflict_index


@pytest.mark.slow
@pytest.mark.parametrize(
    ("answer", "passed", "walk"), [(OneByOne, False, "11, 10, 9, 8, 7, 6, 5, 4"), (ByTerms, True, "11, 7, 4")]
)
def test_the_verdict_draws_how_the_readers_leader_goes_back(answer: type[Server], passed: bool, walk: str) -> None:
    verdict = BACK_UP.check(answer)
    assert verdict.passed == passed
    assert f"With your code, next_index is {walk}." in card_of(verdict)


@pytest.mark.slow
def test_the_verdict_on_a_careless_follower_shows_the_logs_in_place_of_the_ring() -> None:
    class Careless(APPEND_ENTRIES.base):  # type: ignore[name-defined,misc]
        def on_append_entries(self, m: AppendEntries) -> None:
            self.follow(m.src)
            self.log = self.log.truncate(m.prev_log_index + 1).append(*m.entries)

    verdict = APPEND_ENTRIES.check(Careless)
    assert verdict.counterexample is not None
    assert verdict.show == ("large-logs",)
