"""The runs that decide the questions that the lessons ask inside a lab. `predictions/` uses the functions' names.

Each function gets the cluster at the step of the question, and stops at the step that shows the answer. Where the
answer is simply what happens next, it only lets time pass, so that Step and Play reach the same step.
"""

from collections.abc import Callable

from raft_lab import Cluster, Server, Shop
from raft_lab.course.scenarios import two_majorities
from raft_lab.sim import ActionRefused
from raft_lab.sim.scenarios import Director

_MOST_STEPS = 500  # each run is much shorter, unless its question is asked about another cluster


def _run_until(cluster: Cluster, condition: Callable[[], bool]) -> None:
    cluster.run_until(condition, max_steps=_MOST_STEPS)


def _run_until_all_have_replied(cluster: Cluster) -> None:
    _run_until(cluster, lambda: not cluster.messages)


def _run_until_erased(cluster: Cluster, server: str, index: int) -> None:
    """Run until a server no longer has the entry that it has at this index now."""
    if cluster[server].log.last_index < index:
        raise ActionRefused(f"{server} has no entry {index}")
    term = cluster[server].log.term(index)
    _run_until(cluster, lambda: not cluster[server].log.matches(index, term))


def _order(cluster: Cluster, customer: str, seat: int) -> int:
    """Place an order at S1, and return the index of its entry."""
    behaviour = cluster.world.behaviour
    if isinstance(behaviour, type) and issubclass(behaviour, Shop):
        cluster.order(customer, seat=seat, server="S1")
    else:
        cluster.propose(f"set seat{seat} {customer}", "S1")
    return cluster["S1"].log.last_index


def _sell(cluster: Cluster, customer: str, seat: int) -> None:
    """Place an order at S1, and run until S1 commits it."""
    index = _order(cluster, customer, seat)
    _run_until(cluster, lambda: cluster["S1"].commit_index >= index)


# --- Lesson 01 ---
def second_leader(cluster: Cluster) -> None:
    """The majority elects a leader, while S1 still leads the minority."""
    _run_until(cluster, lambda: sum(cluster[name].is_leader for name in cluster) == 2)


def bens_order_is_erased(cluster: Cluster) -> None:
    """S1 hears from the new leader, and deletes its last entry."""
    _run_until_erased(cluster, "S1", cluster["S1"].log.last_index)


def two_votes_each(cluster: Cluster) -> None:
    """S3 votes for S1, S4 votes for S2, and all other requests are refused."""
    cluster.deliver("S1", "S3")
    cluster.deliver("S2", "S4")
    _run_until_all_have_replied(cluster)


def election_after_the_return(cluster: Cluster) -> None:
    """S5's term deposes S1, and another server than S5 wins the next election."""
    _run_until(cluster, lambda: cluster.leader is None)
    _run_until(cluster, lambda: cluster.leader is not None)


def short_log_loses(cluster: Cluster) -> None:
    """S3 gets no votes, and then S1 wins."""
    cluster.timeout("S3")
    _run_until_all_have_replied(cluster)
    cluster.timeout("S1")
    _run_until(cluster, lambda: cluster.leader == "S1")


# --- Lesson 02 ---
def second_copy_is_erased(cluster: Cluster) -> None:
    """S5 wins, and S2 deletes Ben's order."""
    _run_until_erased(cluster, "S2", cluster["S2"].log.last_index)


def entry_is_refused(cluster: Cluster) -> None:
    """S2 receives S1's entry 3, and refuses it."""
    _run_until(cluster, lambda: any(message.src == "S2" for message in cluster.messages))


def longest_log_is_cut(cluster: Cluster) -> None:
    """Server d deletes its entries from term 7."""
    _run_until_erased(cluster, "d", cluster["d"].log.last_index)


def majority_without_a_commit(cluster: Cluster) -> None:
    """S1 learns that Ben's order has reached S2 and S3. How it can still be lost is the puzzle that follows."""
    director = Director(cluster)
    director.ask("S1", "S2", "AppendEntries")
    director.ask("S1", "S3", "AppendEntries", times=2)


def own_term_protects(cluster: Cluster) -> None:
    """S5 tries until its term is higher than S1's, and still loses."""
    while cluster["S5"].current_term <= cluster["S1"].current_term:
        cluster.timeout("S5")
        cluster.deliver_all()


# --- Lesson 03 ---
def first_snapshot(cluster: Cluster) -> None:
    """S3 replaces its applied entries by a snapshot."""
    cluster.compact("S3")


def snapshot_is_installed(cluster: Cluster) -> None:
    """S3 receives S1's snapshot."""
    _run_until(cluster, lambda: cluster["S3"].log.snapshot.last_included_index > 0)


def order_survives(cluster: Cluster) -> None:
    """All servers restart. S3 starts the first election and loses it. Then it gets Ben's order from the winner."""
    index = cluster["S1"].log.last_index
    for name in cluster:
        cluster.restart(name)
    cluster.timeout("S3")
    _run_until(cluster, lambda: cluster["S3"].last_applied >= index)


def last_copy_is_erased(cluster: Cluster) -> None:
    """S2 starts with an empty disk and elects S3. Then S1 returns, and deletes Ben's order."""
    index = cluster["S1"].log.last_index
    cluster.wipe("S2")
    cluster.timeout("S3")
    _run_until(cluster, lambda: cluster["S3"].commit_index >= index)
    cluster.restart("S1")
    _run_until_erased(cluster, "S1", index)


# --- Lesson 04 ---
def second_crash_stops_sales(cluster: Cluster) -> None:
    """Ben's order is committed after one crash, but Cleo's is not after two."""
    cluster.crash("S4")
    _sell(cluster, "Ben", seat=14)
    _run_until_all_have_replied(cluster)
    cluster.crash("S3")
    _order(cluster, "Cleo", seat=15)
    _run_until_all_have_replied(cluster)


class AddsVotersAtOnce(Server):
    """Gives a vote to a new server that has not caught up."""

    def has_caught_up(self, server: str) -> bool:
        """Treat every server as if it had the whole log."""
        return True


def empty_voter_delays_a_sale(cluster: Cluster) -> None:
    """S4 becomes a voter and S3 crashes. Ben's order waits until S4 has the whole log."""
    cluster.swap(AddsVotersAtOnce)
    cluster.reconfigure(add={"S4"}, single=True)
    cluster.crash("S3")
    _sell(cluster, "Ben", seat=14)


def both_sides_elect(cluster: Cluster) -> None:
    """S2 and S4 both become leader of term 2."""
    two_majorities(cluster)


def new_majority_is_not_enough(cluster: Cluster) -> None:
    """S4 and S5 confirm the joint configuration, and S1 keeps waiting."""
    cluster.reconfigure(voters=set(cluster.servers))
    Director(cluster).ask("S1", "S4").ask("S1", "S5")


def removed_leader_steps_down(cluster: Cluster) -> None:
    """S1 leads until its own removal is committed."""
    cluster.reconfigure(remove={"S1"})
    _run_until(cluster, lambda: not cluster["S1"].is_leader)


def removed_server_wins(cluster: Cluster) -> None:
    """S1 restarts, and S4 and S5 elect it."""
    cluster.crash("S1")
    cluster.restart("S1")
    Director(cluster).elect("S1", "S4", "S5")


# --- Lesson 05 ---
def old_leader_stays_silent(cluster: Cluster) -> None:
    """S1 asks whether it still leads. Only S2 replies, so the read keeps waiting."""
    cluster.read("S1")
    Director(cluster).ask("S1", "S2")


def only_the_new_leader_answers(cluster: Cluster) -> None:
    """Both leaders get a read, and only S3 hears from a majority."""
    old_leader_stays_silent(cluster)
    _read_at(cluster, "S3")


def read_waits_for_the_no_op(cluster: Cluster) -> None:
    """S2 answers a read only after it has committed its no-op."""
    _read_at(cluster, "S2")


def _read_at(cluster: Cluster, server: str) -> None:
    """Run until a server has answered a new read."""
    read = cluster.read(server)
    waiting = read.status
    _run_until(cluster, lambda: read.status != waiting)


def order_takes_effect_after_all(cluster: Cluster) -> None:
    """S1 comes back, wins the next election, and commits Alice's order."""
    index = cluster["S1"].log.last_index
    cluster.heal()
    cluster.restart("S1")
    cluster.timeout("S1")
    _run_until(cluster, lambda: cluster["S1"].commit_index >= index)


def retry_changes_nothing(cluster: Cluster) -> None:
    """S2 applies Alice's repeated command, and finds it in her session."""
    cluster.propose("add x 1", "S2", client="alice", seq=1)
    index = cluster["S2"].log.last_index
    _run_until(cluster, lambda: cluster["S2"].last_applied >= index)
