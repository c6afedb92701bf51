"""When a caption about Paxos or flexible quorums is true. See caption_claims.py, whose claims also apply."""

from functools import partial

from raft_lab.raft.log import Noop
from sim import caption_claims
from sim.caption_claims import indexes, is_called, servers_in
from sim.relative_facts import copies_needed, is_elected, is_new, known_at, owner, values, voters_logs, votes_needed

RELATIVE_CLAIMS = []
claim = partial(caption_claims.claim, claims=RELATIVE_CLAIMS)


def places_in(entries, command):
    return {index for index, value in values(entries).items() if is_called(value, command)}


@claim(reason="campaigns:owns_term campaigns:skips_to_own_term", term="<N>")
def owns(s, term):
    return s.new.current_term == int(term) and owner(s, s.new.current_term) == s.name


@claim(reason="votes:candidate_is_behind votes:is_behind_and_gets_log")
def raft_would_refuse(s):
    return s.new.voted_for == s.m.src and (s.m.last_log_term, s.m.last_log_index) < s.last(s.old.log)


@claim(reason="votes", news_for_candidate="<COMMAND>", candidate="<SERVER>")
def carries(s, command, candidate):
    [vote] = [m for m in s.said if getattr(m, "vote_granted", False)]
    has = values(s.done.world.servers[candidate].log)
    return vote.dst == candidate and any(
        has.get(i) != vote.entries[i - 1].value for i in places_in(vote.entries, command)
    )


@claim(headline="vote_brings", sender="<SERVER>", news_in_vote="<COMMAND>")
def brings(s, voter, command):
    own = values(s.old.log)
    return s.m.src == voter and any(own.get(i) != s.m.entries[i - 1].value for i in places_in(s.m.entries, command))


@claim(headline="chooses_older keeps_old_term chooses_latest", server="<SERVER>")
def leads(s, name):
    return name == s.name and is_elected(s)


@claim(reason="chooses_latest", index="<N>", winner="<COMMAND>", chosen_term="<N>", rival_term="<N>")
def wins(s, index, command, term, other_term):
    known = known_at(s, int(index))
    latest = max(known, key=lambda entry: entry.term)
    is_chosen = is_called(latest.value, command) and s.new.log.entry(int(index)).value == latest.value
    return (
        is_chosen and latest.term == int(term) and int(other_term) in [e.term for e in known if e.value != latest.value]
    )


@claim(reason="takes_from_votes", commands="<COMMAND>", term_now="<N>")
def takes(s, command, term):
    reported = set().union(*(places_in(log, command) for log in voters_logs(s)))
    return any(is_new(s, i) and s.new.log.term(i) == int(term) for i in reported & indexes(s, s.name, command))


@claim(reason="proposes_again", commands="<COMMAND>", term="<N>")
def proposes_again(s, command, term):
    had = places_in(s.old.log, command) & places_in(s.new.log, command)
    return any(s.old.log.term(i) < s.new.log.term(i) == int(term) == s.new.current_term for i in had)


@claim(headline="gives_new_term", server="<SERVER>", renewed="<COMMAND>", term="<N>")
def gives_term(s, name, command, term):
    had = places_in(s.old.log, command) & places_in(s.new.log, command)
    return name == s.name and any(s.old.log.term(i) != s.new.log.term(i) == int(term) for i in had)


@claim(headline="overwrites", server="<SERVER>", erased="<COMMAND>")
def overwrites(s, name, command):
    return name == s.name and any(i <= s.new.log.last_index and is_new(s, i) for i in places_in(s.old.log, command))


@claim(reason="overwrites:keeps_rest gives_new_term:keeps_rest", kept="<COMMAND>")
def keeps(s, command):
    beyond = [i for i in places_in(s.old.log, command) if i > s.m.prev_log_index + len(s.m.entries)]
    return beyond and all(s.old.log.entry(i) == s.new.log.entry(i) for i in beyond)


@claim(
    headline="stores_from",
    reason="stores_from",
    server="<SERVER>",
    stored="(.*)",
    entry_term="<N>",
    copies_with_term="<N> of <N>",
)
def is_on_with_term(s, name, thing, term, count, size):
    def is_thing(entry):
        return isinstance(entry.value, Noop) if thing == "a no-op" else is_called(entry.value, thing)

    stored = [(index, entry) for index, entry in s.new.log if entry.term == int(term) and is_thing(entry)]
    counts = [list(s.on_disks(index).values()).count(entry) for index, entry in stored]
    return int(size) == len(s.before.servers) and (int(count) in counts or thing.startswith("entr"))


@claim(reason="leads_by_quorum", needed="<N>", vote_count="<N> of <N>")
def has_enough_votes(s, needed, count, size):
    return votes_needed(s, s.before.servers) == int(needed) <= int(count) == len(s.votes)


@claim(reason="vote_brings:has_votes vote_arrives:has_votes refusal_arrives:has_votes", votes="<N>", needed="<N>")
def has_votes(s, count, needed):
    return (int(count), int(needed)) == (len(s.new.role.votes), votes_needed(s, s.before.servers))


@claim(reason="commits_by_quorum client_hears:commits_by_quorum", holders="<SERVERS>", needed="<N>")
def has_enough_copies(s, listed, needed):
    holders = servers_in(listed)
    return copies_needed(s, s.before.servers) == int(needed) <= len(holders) and holders <= s.stores(s.new.commit_index)


@claim(reason="peer_stores", peer="<SERVER>", instead_at_sender="<COMMAND>")
def has_other_command(s, peer, command):
    theirs = s.done.world.servers[peer].log
    confirmed = [i for i in places_in(theirs, command) if i <= s.m.match_index]
    return any(theirs.term(i) == s.new.log.term(i) and theirs.entry(i) != s.new.log.entry(i) for i in confirmed)
