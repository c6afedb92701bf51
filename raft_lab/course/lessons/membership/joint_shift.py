"""The shift of lesson 04: the reader leads during a change of members, and a server confirms an entry."""

from collections.abc import Callable

from raft_lab.base.words import names
from raft_lab.course.clauses.script import ClauseScript
from raft_lab.course.lessons.replication.leader_shift import Reply, commit_index_after, confirmations_after, is_news
from raft_lab.course.problems.dice import Dice
from raft_lab.course.shifts.role import Consequence, Option, Trap
from raft_lab.course.shifts.server_role import CUSTOMERS, ServerRole, lacking
from raft_lab.course.shifts.sight import Group, Letter, Sight, log_of
from raft_lab.raft import Server
from raft_lab.raft.messages import AppendEntriesReply
from raft_lab.sim import Cluster
from raft_lab.sim.scenarios.membership import ready_to_grow
from raft_lab.sim.shop.server import Shop

_NEW_LISTS = ("S1 S2 S3 S4 S5", "S1 S4 S5", "S3 S4 S5", "S2 S4 S5", "S1 S2 S4", "S1 S3 S5", "S2 S3 S4")


def _commits(reply: Reply, server: type[Server] = Shop) -> bool:
    return commit_index_after(reply, server) >= reply.message.match_index


def _groups(reply: Reply) -> tuple[Group, Group]:
    """Return both lists, with those of their servers that are known to have the entry."""
    state, message = reply
    have = {state.id, *(one.server for one in confirmations_after(reply) if one.index >= message.match_index)}

    def group(name: str, voters: frozenset[str]) -> Group:
        return Group(name, tuple(sorted(voters)), tuple(sorted(voters & have)))

    return group("old list", state.configuration.old), group("new list", state.configuration.voters)


def _is_majority(group: Group) -> bool:
    return 2 * len(group.have) > len(group.servers)


def _counts(decide: Callable[[bool, bool], bool]) -> Callable[[Reply], bool]:
    """Return the believer who decides by whether the old and the new list have a majority."""
    return lambda reply: decide(*map(_is_majority, _groups(reply)))


def _needs_all_of_a_list(reply: Reply) -> bool:
    return _commits(reply) and any(group.have == group.servers for group in _groups(reply))


def _counts_itself_twice(reply: Reply) -> bool:
    return all(2 * len({*group.have, reply.state.id}) > len(group.servers) for group in _groups(reply))


_AS_ONE_LIST = "I count all servers together, as one list."
_counts_as_one_list = lacking("Joint consensus: each list", _commits)

_TRAPS: tuple[Trap[Reply], ...] = (
    Trap(
        id="only-old-list",
        name="only the old list",
        belief="Until the change is over, only the old list counts.",
        believer=_counts(lambda old, _new: old),
        lesson="The joint entry counts as soon as you have it. From then on, you also need a majority of the new list.",
        fits=lambda reply: len(reply.state.configuration.voters) == 5,
    ),
    Trap(
        id="list-without-you",
        name="a list without you",
        belief="As the leader, I count myself on both lists.",
        believer=_counts_itself_twice,
        lesson="Count your copy only on the lists that name you. The other list’s elections will not ask you.",
        overlaps=("only-old-list", "merged-lists"),
    ),
    Trap(
        id="only-new-list",
        name="only the new list",
        belief="As soon as I have the new list, only that one counts.",
        believer=_counts(lambda _old, new: new),
        lesson="Servers without the joint entry use the old list. A majority of that list can elect a leader.",
    ),
    Trap(
        id="merged-lists",
        name="most of both lists merged",
        belief=_AS_ONE_LIST,
        believer=_counts_as_one_list,
        lesson="Count each list by itself. A majority of all servers can be a minority of one list.",
        fits=lambda reply: not _commits(reply),
        clause="Joint consensus: each list",
        overlaps=("only-old-list", "only-new-list", "list-without-you"),
    ),
    Trap(
        id="on-both-lists",
        name="servers on both lists",
        belief=_AS_ONE_LIST,
        believer=_counts_as_one_list,
        lesson="A server on both lists counts on each of them. So even half of all servers can be enough.",
        fits=_commits,
        overlaps=("majority-of-each",),
    ),
    Trap(
        id="majority-of-each",
        name="a majority of each list",
        belief="During a change, a whole list must agree.",
        believer=_needs_all_of_a_list,
        lesson="A majority of each list is enough. That is why the shop can go on selling during a change.",
    ),
)


class LeaderWithTwoLists(ServerRole[AppendEntriesReply]):
    """Commits an entry during joint consensus, or waits."""

    name = "joint"
    title = "a leader with two lists"
    lesson = 4
    arrival = ("A reply has arrived.", "Your log has the joint entry, which names both lists.")
    traps = _TRAPS
    kind = AppendEntriesReply
    you = ("S1",)

    def play(self, dice: Dice) -> Cluster:
        """Return a run in which the leader begins a change and takes an order, and the others reply one by one."""
        script = ClauseScript(ready_to_grow(Shop), False, 0)
        script.attempt("reconfigure", dice.choice(_NEW_LISTS).split()).lose_all()
        script.take_orders("S1", dice.choice(CUSTOMERS))
        for server in dice.shuffled(script.cluster.servers):
            script.ask("S1", server)
        return script.cluster

    def is_plain(self, arrival: Reply) -> bool:
        """Leave out the replies from before and after the two lists."""
        state, message = arrival
        is_a_voter = state.configuration.is_voter(message.src)
        return (
            state.configuration.is_joint
            and is_a_voter
            and is_news(arrival)
            and message.match_index >= state.log.configuration_index
        )

    def decide(self, situation: Reply) -> bool:
        """Return whether Raft commits the entry that the reply confirms."""
        return _commits(situation)

    def sight(self, situation: Reply) -> Sight:
        """Return the reader's log, and who on each list has the entry."""
        state, message = situation
        letter = Letter(f"{message.src} confirms your entries up to {message.match_index}", message.term)
        facts = ("leader", "with two lists")
        heading = f"A tick marks each server that is known to have entry {message.match_index}."
        return Sight(
            state.id, state.current_term, facts, log_of(state), letter, groups=_groups(situation), heading=heading
        )

    def question(self, situation: Reply) -> str:
        """Ask about the entry that the reply confirms."""
        return f"Do you commit entry {situation.message.match_index}?"

    def options(self, situation: Reply) -> list[Option]:
        """Return the commit and the wait."""
        return [
            Option(True, "Commit", f"You committed entry {situation.message.match_index}."),
            Option(False, "Wait", "You waited.", 1),
        ]

    def consequence(self, situation: Reply, wrong: Option) -> Consequence:
        """Return the cost of a wait, or what the list without a majority can do."""
        if not wrong.result:
            return Consequence("Safe, but the change and the sales have to wait.")
        old, new = _groups(situation)
        if _is_majority(old):
            # Only a server with the final entry needs no old majority. It gets that from the reader, after this entry.
            return Consequence("Wrong. If another leader had begun this change, the new list could resell a seat.")
        words = "The old list can elect a leader without this entry, and sell a customer’s seat again."
        has_the_same_lists = len(new.servers) == 5  # in that clause's run, three voters become five
        return Consequence(words, "Joint consensus: each list" if has_the_same_lists else "")

    def reason(self, situation: Reply) -> str:
        """Count the copies on each list."""
        groups = _groups(situation)
        counts = names([f"{len(group.have)} of {len(group.servers)} on the {group.name}" for group in groups])
        short = [f"the {group.name}" for group in groups if not _is_majority(group)]
        verdict = f"That is no majority of {' or of '.join(short)}." if short else "That is a majority of each."
        return f"Entry {situation.message.match_index} is confirmed by {counts}. {verdict}"


ROLE = LeaderWithTwoLists()
