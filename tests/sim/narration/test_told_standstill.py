"""Why a prepared cluster is stuck, and the smallest change after which that is no longer certain."""

from raft_lab import Paxos, Server, with_quorums, without
from raft_lab.base.values import FrozenMap
from raft_lab.raft.messages import InstallSnapshot, InstallSnapshotReply, RequestVote, RequestVoteReply
from raft_lab.sim.copies import Copy
from raft_lab.sim.flights import Flight
from raft_lab.sim.narration.stuck import why_stuck, why_waiting
from raft_lab.sim.schedule import Schedule, Timer
from raft_lab.sim.tape import Tape
from raft_lab.sim.timing import Timing
from sim.narration.prepared import append, candidate, confirmation, follower, leader, log_of, world

ALL_CUT = "12 13 21 23 31 32"
CUT_OFF = "No server with the latest entries can exchange messages with a majority, so none can win an election."
TOO_LATE = "The round trip ({} ms) is longer than the longest election timeout ({} ms), so votes come too late."


def step_in(prepared, timing=None, flights=(), timers=None, latencies=None):
    """`flights` are pairs of a message and when it is due. `timers` says when election timers run out. Both in µs."""
    schedule = Schedule(
        seed=0,
        timing=timing or Timing(),
        flights=tuple(Flight(number, message, 0, due_us) for number, (message, due_us) in enumerate(flights)),
        timers=FrozenMap({(name, "election"): Timer(0, due_us) for name, due_us in (timers or {}).items()}),
        latencies=FrozenMap(latencies or {}),
    )
    return Tape(prepared.plus(message for message, _ in flights), schedule).start


def why(*states, timing=None, flights=(), timers=None, latencies=None, **options):
    return why_stuck(step_in(world(*states, **options), timing, flights, timers, latencies))


# --- Without a leader ---


def test_an_election_names_the_servers_that_it_lacks():
    assert why(down="1") == ""
    assert why(size=2, paused="1") == "An election needs S1, which is paused."
    assert why(down="1", paused="3") == "An election needs one of S1 and S3, which are down or paused."
    assert why(size=2, down="12") == "An election needs S1 and S2, which are down."
    assert why(down="123") == "An election needs 2 of S1, S2 and S3, which are down."


def test_an_election_is_judged_by_the_configuration_of_the_running_server_with_the_latest_log():
    moved = follower("S2", 2, "2:{24}")
    assert why(follower("S1", 2, "1:a 1:b"), moved, size=5, down="345") == "An election needs S4, which is down."
    assert why(follower("S1", 2, "1:{124}"), follower("S2", 2, "1:{124} 1:{24}"), size=5, down="345") == (
        "An election needs S4, which is down."
    )
    assert why(moved, down="234", size=4) == "An election needs 2 of S2, S3 and S4, which are down."


def test_a_joint_configuration_names_the_old_group_first():
    def lacks(down):
        return why(*(follower(f"S{digit}", 1, "1:{123}{145}") for digit in "12345"), size=5, down=down)

    assert lacks("23") == lacks("2345") == "An election needs one of S2 and S3, which are down."
    assert lacks("45") == lacks("345") == "An election needs one of S4 and S5, which are down."
    assert lacks("35") == ""


def test_only_a_server_with_an_up_to_date_log_can_win_and_only_if_it_is_answered():
    assert why(cuts="12 13 23") == why(cuts="21 31 32") == CUT_OFF
    assert why(cuts="12 13") == ""
    ahead = (follower("S3", 2, "2:a"), follower("S4", 2, "2:a"))  # each can reach only S1, which cannot win
    star = "21 25 23 24 34 35 45 51"
    assert why(*ahead, size=5, cuts=star) == CUT_OFF
    assert why(*ahead, follower("S1", 2, "1:a 1:b"), size=5, cuts=star) == CUT_OFF
    assert (
        why(*ahead, follower("S1", 2, "2:a 2:b"), size=5, cuts=star)
        == why(*ahead, size=5, cuts=star, server=Paxos)
        == ("")
    )
    assert why(cuts=ALL_CUT, server=with_quorums(Server, elect=2, commit=1)).endswith(
        "with enough voters, so none can win an election."
    )


def test_in_paxos_the_server_with_the_shortest_round_trip_counts_whatever_its_log():
    slow = Timing(latency_ms=(200, 250))
    assert why(follower("S1", 1, "1:a"), cuts="12 13", timing=slow, server=Paxos) == TOO_LATE.format(400, 300)
    assert why(follower("S1", 1, "1:a"), cuts="12 13", timing=slow) == CUT_OFF


def test_votes_are_too_late_only_if_the_shortest_round_trip_exceeds_the_longest_timeout():
    assert why(timing=Timing(latency_ms=(150, 900))) == ""
    assert why(timing=Timing(latency_ms=(150.001, 900))) == TOO_LATE.format(300.002, 300)
    assert why(timing=Timing(latency_ms=(100, 900), answer_ms=(250, 900))) == TOO_LATE.format(350, 300)
    assert why(timing=Timing(latency_ms=(200, 900), speeds={"S3": 0.5})) == ""
    assert why(timing=Timing(latency_ms=(400, 900), speeds={"S3": 0.5})) == TOO_LATE.format(800, 600)
    assert why(timing=Timing(latency_ms=(200, 900), speeds={"S3": 0.5}), down="3") == TOO_LATE.format(400, 300)
    assert why(size=1, timing=Timing(latency_ms=(200, 900))) == ""


def test_the_round_trip_is_that_to_the_nearest_majority_of_the_best_placed_server():
    latencies = {("S1", "S2"): 10_000, ("S2", "S1"): 10_000, ("S2", "S3"): 100_000}
    assert why(size=5, timing=Timing(latency_ms=(250, 900)), latencies=latencies) == TOO_LATE.format(350, 300)


def test_a_vote_that_a_candidate_has_or_will_get_in_time_still_counts():
    slow, stuck = Timing(latency_ms=(200, 900), answer_ms=(150, 900)), TOO_LATE.format(350, 300)

    def with_flight(message, due_us, timers=None, cuts=""):
        timers = {"S1": 300_000} if timers is None else timers
        return why(candidate("S1", 2), timing=slow, flights=[(message, due_us)], timers=timers, cuts=cuts)

    vote, request = RequestVoteReply("S2", "S1", 2, True), RequestVote("S1", "S2", 2, 0, 0)
    assert with_flight(vote, 300_000) == with_flight(vote, 1) == with_flight(request, 150_000) == ""
    assert with_flight(vote, 300_001) == with_flight(request, 150_001) == stuck
    assert with_flight(vote, 1, timers={}) == with_flight(vote, 1, cuts="21") == stuck
    for term in (1, 3):
        assert with_flight(RequestVoteReply("S2", "S1", term, True), 1) == stuck
    needs_three = {"size": 5, "down": "345", "timing": Timing()}
    assert why(candidate("S1", 2, votes="3"), **needs_three) == ""
    assert why(candidate("S1", 2, votes="2"), **needs_three) == (
        "An election needs one of S3, S4 and S5, which are down."
    )


def test_entries_of_a_former_leader_that_can_still_arrive_may_change_everything():
    def late(message):
        return why(down="13", flights=[(message, 1)])

    assert late(append("S1", "S2", 1)) == late(InstallSnapshot("S1", "S2", 1, log_of("").snapshot)) == ""
    for message in (append("S1", "S3", 1), RequestVote("S1", "S2", 1, 0, 0)):
        assert late(message) == "An election needs one of S1 and S3, which are down."
    assert why(down="1", cuts=ALL_CUT, flights=[(append("S1", "S2", 1), 1)]) == CUT_OFF


# --- With a leader ---


def test_a_leader_waits_for_slow_answers_but_not_for_servers_that_it_cannot_reach():
    assert why(leader("S1", 1, "1:a"), timing=Timing(latency_ms=(900, 900))) == ""
    lonely = leader("S1", 2, "1:a 2:b 2:c 2:d", commit=2)
    assert why(lonely, down="2", cuts="31") == "Entry 3 waits for one of S2 and S3, which are cut off from S1 or down."
    assert why(lonely, down="2", cuts="31", flights=[(append("S1", "S3", 2), 1)]).startswith("Entry 3 waits")
    assert why(leader("S1", 1, "1:{19} 1:a"), down="23") == "Entry 1 waits for S9, which is cut off from S1."


def test_the_entry_that_waits_is_the_first_open_one_of_the_latest_leaders_own_term():
    def waits(log, commit=0):
        return why(leader("S1", 2, log, commit=commit), down="23").partition(" one of")[0]

    assert waits("2:a") == "Entry 1 waits for"
    assert waits("1:a 2:b") == waits("3:a 2:b") == "Entry 2 waits for"
    assert waits("2:a", commit=1) == waits("1:a") == "New entries will need"
    assert why(leader("S1", 1, "1:a"), leader("S2", 2), leader("S3", 1, "1:a"), cuts=ALL_CUT).endswith(
        "cut off from S2."
    )


def test_a_server_that_has_stored_the_entry_counts_although_it_is_down():
    def waits(match):
        return why_waiting(
            step_in(prepared := world(leader("S1", 1, "1:a 1:b 1:c", commit=1, match=match), size=5, down="2345")),
            prepared.servers["S1"],
        )

    assert waits({"S2": 1}) == "Entry 2 waits for 2 of S2, S3, S4 and S5, which are down."
    assert waits({"S2": 2}) == waits({"S2": 3}) == "Entry 2 waits for one of S3, S4 and S5, which are down."
    assert waits({"S2": 2, "S3": 2}) == ""


def test_a_confirmation_counts_only_beyond_what_is_committed_or_while_it_can_arrive():
    def after_crash(match=0, flights=(), cuts=""):
        return why(leader("S1", 1, "1:a 1:b", commit=1, match={"S2": match}), down="23", flights=flights, cuts=cuts)

    stuck = "Entry 2 waits for one of S2 and S3, which are down."
    assert (after_crash(1), after_crash(2)) == (stuck, "")
    for reply in (confirmation("S2", "S1", 1, 2), InstallSnapshotReply("S2", "S1", 1, 2)):
        assert (after_crash(flights=[(reply, 1)]), after_crash(flights=[(reply, 1)], cuts="21")) == ("", stuck)


def test_a_leader_that_is_cut_off_stops_nothing_if_the_others_can_elect_a_new_one():
    assert why(leader("S1", 1, "1:a"), cuts="12 13") == ""
    behind = (leader("S1", 1, "1:a"), follower("S3", 1, "1:a"), follower("S4", 1, "1:a"))
    star = "15 25 35 45 13 14 34"  # only S2 reaches a majority, but its log is empty
    assert why(*behind, size=5, cuts=f"{star} 21") == ""  # S1 can bring it up to date
    assert why(*behind, size=5, cuts=f"{star} 12").startswith("Entry 1 waits for 2 of S2, S3, S4 and S5")


def test_a_follower_may_win_with_the_configuration_that_its_leader_can_send():
    prepared = (leader("S1", 1, "1:{234}"), follower("S2", 1))
    options = {"size": 7, "down": "567"}
    assert why(*prepared, cuts="21 13 14", **options) == ""
    assert why(*prepared, cuts="12 13 14", **options).startswith("Entry 1 waits for 2 of S2, S3 and S4")


def test_with_flexible_quorums_another_election_is_no_progress_for_a_follower_of_a_leader():
    def two_running(state, elect, commit, first=None):
        return why(
            first or leader("S1", 1, "1:a"),
            state,
            size=4,
            down="34",
            server=with_quorums(Server, elect=elect, commit=commit),
        )

    assert two_running(follower("S2", 1), 2, 3) == "Entry 1 waits for one of S3 and S4, which are down."
    assert two_running(candidate("S2", 2), 2, 3) == two_running(follower("S2", 1), 3, 2) == ""
    assert two_running(follower("S2", 1), 2, 3, first=follower("S1", 1)) == ""
    server = with_quorums(Server, elect=4, commit=2)
    assert why(leader("S1", 1, "1:a"), size=4, cuts="21 31 41", down="4", server=server).startswith(
        "Entry 1 waits for one of"
    )


# --- Other handlers ---


def test_other_handlers_are_judged_only_if_they_need_quorums_and_none_is_running():
    class Mine(Server):
        pass

    assert why(down="12", server=Copy) == why(down="12", server=without(Server, "separate majorities")) == ""
    for elect, commit in [(3, 2), (2, 3)]:
        server = with_quorums(Mine, elect=elect, commit=commit)
        assert why(down="1", cuts=ALL_CUT, server=server) == ""
        assert why(down="12", server=server).startswith("An election needs")
    assert why(
        follower("S1", 1, "1:{14}"), follower("S2", 1, "1:{12}"), size=5, down="345", cuts=ALL_CUT, server=Mine
    ) == ("")
