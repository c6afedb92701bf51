"""The scenes that draw logs as rows say, at every position of their handles, what their runs did."""

import pytest

from raft_lab.course.scenes import election, membership, replication

ELECTIONS = [election.choose_a_candidate, election.an_old_leader_asks_for_votes, replication.a_little_later]


def buyers(world) -> list[str]:
    return sorted(ticket.customer for ticket in world.customers.tickets() if ticket.seat == "14")


def tones(picture) -> list[str]:
    return [" ".join(shot.tone for shot in side) for side in picture.shots]


@pytest.mark.parametrize("scene", ELECTIONS)
def test_the_line_separates_the_real_votes_and_the_sale_is_that_of_the_run(scene) -> None:
    without_rule, with_rule = scene().shots

    for shot in without_rule + with_rule:
        ballot, sale = shot.parts["ballot"], shot.parts["sale"]
        votes, candidate = ballot["votes"], ballot["candidate"]
        if "scale" in ballot:
            columns = {name: mark["column"] for name, mark in ballot["scale"]["marks"].items()}
            assert votes == {name: column <= columns[candidate] for name, column in columns.items()}
        assert sale["has_won"] == (2 * sum(votes.values()) > len(votes)) == (shot.run.leader == candidate)
        assert sale["is_kept"] == (f"buy 14 {sale['order']['customer']}" in str(shot.run["S3"].log))
        assert (shot.tone == "harm") == (buyers(shot.run.world) == ["Ben", "Cleo"])
    assert not any(shot.run.violations for shot in with_rule)


def test_a_candidate_that_missed_a_sale_does_harm_unless_voters_compare_logs() -> None:
    picture = election.choose_a_candidate()
    any_log, restricted = picture.shots

    assert tones(picture) == ["calm calm calm harm harm", "calm calm calm saved saved"]
    assert [sum(shot.parts["ballot"]["votes"].values()) for shot in restricted] == [3, 2, 2, 1, 1]
    for missed, shot in enumerate(any_log):
        lengths = {name: state.log.last_index for name, state in shot.world.servers.items()}
        costs = [shot.parts["ballot"]["remarks"][name][1].split()[1] for name in ("S1", "S2")]

        assert lengths == {"S1": 5, "S2": 3, "S3": 5 - missed}
        assert costs == [str(lost) if lost > 0 else "its" for lost in (missed, missed - 2)]
        assert sorted(ticket.customer for ticket in shot.world.customers.tickets()) == ["Ben", "Mia"]
        assert shot.world.servers["S2"].commit_index == 2  # the lesson says that Ben's order is pending there
        assert bool(shot.run.violations) == (shot.tone == "harm")


def test_piled_up_orders_do_harm_unless_the_last_term_comes_first() -> None:
    assert tones(election.an_old_leader_asks_for_votes()) == ["saved saved harm harm", "saved saved saved saved"]


def test_in_figure_8_mos_ticket_leaves_three_copies_before_the_order_is_safe() -> None:
    picture = replication.a_little_later()
    mos, rafts = picture.shots

    assert tones(picture) == ["calm calm harm harm harm saved saved", "calm calm calm calm calm saved saved"]
    assert [sum(shot.parts["ballot"]["votes"].values()) for shot in rafts] == [4, 4, 4, 4, 3, 2, 1]
    assert [shot.parts["has_ticket"] for shot in mos].index(True) == 2
    assert [shot.parts["has_ticket"] for shot in rafts].index(True) == 5
    copies = [[count["copies"] for count in shot.parts["counts"]] for shot in mos]
    assert copies == [[1, 1], [2, 1], [3, 1], [4, 1], [4, 2], [4, 3], [4, 4]]


def test_the_story_of_figure_8_adds_one_term_and_then_one_part_at_a_time() -> None:
    pages = [page["run"] for page in replication.a_little_later().story]

    assert [max(row["entries"][-1]["term"] for row in page["rows"]) for page in pages] == [2, 3, 4, 4, 4]
    assert ["ballot" in page for page in pages] == [False, False, False, False, True]
    assert not any("sale" in page for page in pages)


def test_the_earlier_the_newcomers_vote_the_longer_ben_waits() -> None:
    picture = membership.newcomers_copy_the_log()
    at_once, learners_first = ([shot.parts["copying"]["wait_ms"] for shot in side] for side in picture.shots)

    assert tones(picture) == ["stuck stuck stuck stuck stuck saved", "saved saved saved saved saved saved"]
    assert at_once == sorted(at_once, reverse=True)
    assert max(learners_first) < at_once[-2] / 2
    assert [len(shot.world.server("S1").configuration.voters) for shot in picture.shots[1]] == [3, 3, 3, 3, 3, 6]


def test_a_removed_leader_steps_down_only_when_both_others_have_the_new_list() -> None:
    [shots] = membership.the_leader_has_to_go().shots
    leaders = [shot.world.server("S1") for shot in shots]

    assert [" ".join(shot.parts["tally"]["holders"]) for shot in shots] == ["S1", "S1 S2", "S1", "S1 S2", "S1 S2 S3"]
    assert [state.commit_index for state in leaders] == [1, 1, 2, 2, 3]
    assert [state.is_leader for state in leaders] == [True, True, True, True, False]
