"""When a headline or a reason is true: what each kind of caption claims, with a check against the states.

The checks get their values from the finished words, and share no code with the narrator.
"""

import re
from functools import cache

from raft_lab.raft import Applied, Candidate, Command
from raft_lab.sim.actions import Deliver
from sim.caption_reading import readings
from sim.explanation_facts import Step, votes_of
from sim.relative_facts import copies_needed, is_paxos

NUMBERS = ["no", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine", "ten"]
PARTS = {
    "SERVER": r"S\d+",
    "SERVERS": r"S\d+(?:(?:, | and )S\d+)*",
    "NAME": r"[A-Z][a-z]+",
    "COMMAND": r"[A-Z][a-z]+’s (?:order|ticket check)|“[^”]*”",
    "N": r"\d+",
}
NEW_LEADER = """leads leads_alone leads_joint leads_by_quorum leads_by_own_vote leads_by_second_votes takes_from_votes
    proposes_again leads_without_majority leads_without_quorum leads_without_joint_majority"""
COMMIT = """commits commits_alone commits_joint commits_by_quorum commits_old_term learns_commit learns_one_commit
    commits_without_majority commits_without_quorum commits_without_joint_majority"""
TWO_LEADERS = "two_leaders_one_ticket two_leaders_one_majority two_leaders_one_ticket_by_quorum two_leaders_one_quorum"
CLAIMS = []


@cache
def compiled(pattern):
    return re.compile(re.sub(r"<([A-Z]+)>", lambda part: f"({PARTS[part[1]]})", pattern))


def claim(words_of_shop="", *, headline="", reason="", claims=CLAIMS, **gaps):
    """Register a check. It gets the step of the server that acts, and what the patterns' <PARTS> have matched.

    Args:
        words_of_shop: a pattern for words that come from the shop's vocabulary, anywhere in the caption.
        headline: the keys of the headlines that make this claim; see `readings`.
        reason: the same for reasons.
        claims: the list that gets the check.
        gaps: for each gap that the check needs, a pattern for the start of its value.
    """

    def find(sentence):
        if words_of_shop:
            words = f"{sentence.headline} | {sentence.reason}"
            return {match.groups() for match in compiled(words_of_shop).finditer(words)}
        in_headline = readings(sentence, "headline", headline) if headline else [{}]
        in_reason = readings(sentence, "reason", reason) if reason and in_headline else [{}]
        found = set()
        for values in (below | above for above in in_headline for below in in_reason):
            matches = [gap in values and compiled(pattern).match(values[gap]) for gap, pattern in gaps.items()]
            if all(matches):
                found.add(tuple(part for match in matches for part in match.groups()))
        return found

    def register(check):
        claims.append((find, check))
        return check

    return register


def false_claims(sentence, before, action, done, checked, claims=CLAIMS):
    """Return the claims of a caption that are false. Add the names of the checks that apply to `checked`."""
    step, words = Step(before, action, done, action.actor), f"{sentence.headline} | {sentence.reason}"
    found = [(check, parts) for find, check in claims for parts in find(sentence)]
    checked.update(check.__name__ for check, _ in found)
    return [f"{check.__name__}: {words}" for check, parts in found if not check(step, *parts)]


def is_called(value, command):
    """Whether an entry's value is the command that a caption names."""
    if not isinstance(value, Command):
        return False
    if command.startswith("“"):
        return value.op == command.strip("“”").replace("’", "'")
    customer, _, what = command.partition("’s ")
    return value.op.split()[-1] == customer and value.op.startswith("show") == (what == "ticket check")


def places(log, command):
    return {(index, entry.term) for index, entry in log if is_called(entry.value, command)}


def indexes(s, name, command):
    """Where a server has the command. What it has compacted in this step still counts."""
    old, new = s.before.servers[name].log, s.done.world.servers[name].log
    return {i for i, _ in places(new, command)} | {i for i, _ in places(old, command) if i < new.first_index}


def holders(s, name, index):
    return Step(s.before, s.action, s.done, name).stores(index)


def servers_in(text):
    return set(re.findall(r"S\d+", text))


def leaders(world):
    return [state for state in world.servers.values() if state.is_leader and state.id not in world.crashed]


def answered(s):
    """What each customer was told in this step, as (customer, answer)."""

    def told(world):
        return [(v.customer, str(v.answer)) for v in world.customers.all_visits() if v.status == "answered"]

    new = told(s.done.world)
    for earlier in told(s.before):
        new.remove(earlier)
    return new


def waits(world, customer, server):
    if world.is_shop:
        return any((v.status, v.server) == ("waiting", server) for v in world.customers.visits[customer])
    state = world.servers[server]
    mine = places(state.log, f"{customer}’s order")
    return state.is_leader and any(i > state.commit_index and term == state.current_term for i, term in mine)


def reaches_majority(world, name):
    linked = {other for other in world.servers if (name, other) not in world.cuts and (other, name) not in world.cuts}
    return world.behaviour.quorums.can_commit(world.servers[name].configuration, linked - world.crashed)


# Elections


@claim(headline=NEW_LEADER, server="<SERVER>")
def becomes_leader(s, name):
    return name == s.name and s.new.is_leader and not s.old.is_leader


@claim(reason="leads", vote_count="<N> of <N>", vote_list="(.*)")
def has_these_votes(s, count, size, listed):
    named = servers_in(listed) | ({s.name} if "its own" in listed else set())
    voters = s.old.configuration.voters
    return named == votes_of(s) & voters and (int(count), int(size)) == (len(named), len(voters))


@claim(headline="campaigns", server="<SERVER>")
def campaigns(s, name):
    return name == s.name and isinstance(s.new.role, Candidate) and s.new.current_term > s.old.current_term


@claim(headline="votes", reason="votes: votes:has_empty_log", server="<SERVER>", candidate="<SERVER>", term="<N>")
def votes(s, name, candidate, term):
    had_voted = s.old.current_term == int(term) and s.old.voted_for is not None
    return (name, candidate, int(term)) == (s.name, s.new.voted_for, s.new.current_term) and not had_voted


@claim(reason="votes:")
def is_up_to_date(s):
    return (s.m.last_log_term, s.m.last_log_index) >= (s.old.log.last_term, s.old.log.last_index)


@claim(reason="votes", later_log_term="<N>", own_log_term="<N>")
def ends_later(s, theirs, mine):
    return s.m.last_log_term == int(theirs) > int(mine) == s.old.log.last_term


@claim(headline="steps_down")
@claim(reason="deletes:steps_down")
def steps_down(s):
    return s.old.is_leader and not s.new.is_leader


@claim(reason="deletes:steps_down steps_down:votes steps_down:new_term", term_now="<N>")
@claim(reason="gives_up:new_term", term="<N>")
def hears_of_term(s, term):
    return s.old.current_term < s.m.term == int(term) == s.new.current_term


# Entries


@claim(headline="stores_from", server="<SERVER>", stored="<COMMAND>")
@claim(headline="stores", server="<SERVER>", thing="<COMMAND>")
def stores(s, name, command):
    return name == s.name and places(s.new.log, command) - places(s.old.log, command)


@claim(reason="deletes", stored="<COMMAND>")
def stores_instead(s, command):
    return places(s.new.log, command) - places(s.old.log, command)


@claim(headline="deletes deletes_needlessly deletes_rest", server="<SERVER>", erased="<COMMAND>")
def erases(s, name, command):
    return name == s.name and places(s.old.log, command) - places(s.new.log, command)


@claim(headline="stores_from", reason="stores_from", server="<SERVER>", stored="<COMMAND>$", copies="<N> of <N>")
def is_on(s, name, command, count, size):
    voters = s.new.configuration.voters
    have = s.have_command if is_paxos(s) else s.stores  # in Paxos, the entries before it may differ
    return any((len(have(i) & voters), len(voters)) == (int(count), int(size)) for i in indexes(s, name, command))


@claim(headline=COMMIT, server="<SERVER>", thing="<COMMAND>")
def commits(s, name, command):
    return any(s.old.commit_index < i <= s.new.commit_index for i in indexes(s, name, command))


@claim(headline="peer_stores", reason="peer_stores:knows_thing_committed", thing="<COMMAND>")
def has_committed(s, command):
    return any(i <= s.old.commit_index for i in indexes(s, s.name, command))


@claim(reason="client_hears:commits", majority_list="<SERVERS>", command="<COMMAND>")
def majority_has(s, listed, command):
    named = servers_in(listed)
    is_majority = any(state.configuration.has_quorum(named) for state in (s.old, s.new))
    return is_majority and any(named <= s.stores(i) for i in indexes(s, s.name, command))


@claim(reason="peer_stores", known_copies="<N>", copies_needed="<N>")
def knows_of_copies(s, count, needed):
    return int(count) < int(needed) == copies_needed(s, s.new.configuration.voters)


@claim(headline="drop drop_cut drop_crashed", cargo="<COMMAND>")
def copy_is_lost(s, command):
    return s.action.verb == "drop" and any(is_called(entry.value, command) for entry in s.m.entries)


@claim(headline="not_in_both_groups", share=r"<NAME> of (\w+)", pending="<COMMAND>")
@claim(headline="majority_of_old_term quorum_of_old_term", share=r"<NAME> of (\w+)", thing="<COMMAND>")
def is_not_enough(s, count, size, command):
    for leader in leaders(s.done.world):
        voters = leader.configuration.voters | leader.configuration.old
        for index in indexes(s, leader.id, command):
            counted = (len(holders(s, leader.id, index) & voters), len(voters))
            if index > leader.commit_index and counted == (NUMBERS.index(count.lower()), NUMBERS.index(size)):
                return True
    return False


@claim(
    headline="rival_on_its_way",
    reason="rival_on_its_way",
    server="<SERVER>",
    sent="<COMMAND>",
    peer="<SERVER>",
    kept="<COMMAND>",
)
def sends_rival(s, name, sent, peer, kept):
    same_place = indexes(s, name, sent) & indexes(s, peer, kept)
    return same_place and any(m.dst == peer and any(is_called(e.value, sent) for e in m.entries) for m in s.done.sent)


@claim(
    reason="overwrite_on_its_way",
    server="<SERVER>",
    peer="<SERVER>",
    kept="<COMMAND>",
    kept_term="<N>",
    sent="<COMMAND>",
    sent_term="<N>",
)
def would_overwrite(s, name, peer, kept, kept_term, sent, sent_term):
    [message] = [m for m in s.done.sent if (m.src, m.dst) == (name, peer)]
    old, new = s.done.world.servers[peer].log, Deliver(message).perform(s.done.world).world.servers[peer].log
    erased = {index for index, term in places(old, kept) - places(new, kept) if term == int(kept_term)}
    return any((index, int(sent_term)) in places(new, sent) for index in erased)


# Customers


@claim(headline="client_asks", words="<NAME> orders seat <N>", server="<SERVER>")
def orders(s, customer, seat, server):
    return s.action.server == server and s.action.op in (f"buy {seat} {customer}", f"set seat{seat} {customer}")


@claim(r"<NAME> gets (?:his|her|a) ticket for seat <N>")
def gets_ticket(s, customer, seat):
    if s.before.is_shop:
        return (customer, f"ticket for seat {seat}") in answered(s)
    applied = [answer.command.op for answer in s.done.answers if isinstance(answer, Applied)]
    is_there = waits(s.before, customer, s.name) or s.action.verb == "propose"
    return f"set seat{seat} {customer}" in applied and is_there


@claim(r"<NAME> hears that (?:seat \d+|the hall) is (sold out|sold|free)")
def hears(s, customer, answer):
    return (customer, answer) in answered(s)


@claim(reason="client_hears:seat_owner", seat_owner="<NAME>")
def seat_is_taken(s, customer):
    return customer in s.new.machine.data.values()


@claim(reason="client_asks:sends_entries client_asks:appends_command client_asks: customer_asks:")
def has_no_answer(s):
    return not answered(s)


@claim(
    headline="same_seat",
    reason="same_seat",
    waiter="<NAME>",
    buyer="<NAME>",
    seat="<N>",
    server="<SERVER>",
    other="<SERVER>",
)
def both_want(s, waiter, buyer, seat, server, other):
    return orders(s, buyer, seat, server) and waiter != buyer and waits(s.done.world, waiter, other)


@claim(reason=TWO_LEADERS, server="<SERVER>", other="<SERVER>")
def two_leaders(s, winner, loser):
    world = s.done.world
    are_two = {state.id for state in leaders(world)} == {winner, loser}
    return are_two and reaches_majority(world, winner) and not reaches_majority(world, loser)


@claim(headline=TWO_LEADERS)
def only_one_leader_has_a_majority(s):
    return sorted(reaches_majority(s.done.world, state.id) for state in leaders(s.done.world)) == [False, True]


@claim(reason="two_leaders_one_ticket", seat="<N>", buyer="<NAME>", other="<SERVER>", waiter="<NAME>")
def only_one_ticket(s, seat, buyer, server, waiter):
    world = s.done.world
    if world.is_shop:
        buyers = [ticket.customer for ticket in world.customers.tickets() if ticket.seat == seat]
    else:
        commands = [str(entry.value) for _, entry in world.ghosts.committed]
        buyers = [command.split()[-1] for command in commands if command.startswith(f"set seat{seat} ")]
    return buyers == [buyer] and waits(world, waiter, server)


# The network


@claim(headline="heal mend:is_whole")
def is_whole(s):
    return s.before.cuts and not s.done.world.cuts


@claim(reason="partition", one_side="<SERVERS>$", other_side="<SERVERS>$")
def cannot_reach(s, one, other):
    return all((a, b) in s.done.world.cuts for a in servers_in(one) for b in servers_in(other))


@claim(headline="cut:has_one_cable partition:has_one_cable")
@claim(reason="drop_cut:is_cable_cut")
def cable_is_cut(s):
    return len(s.done.world.servers) == len(s.done.world.cuts) == 2
