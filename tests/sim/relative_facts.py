"""When a fact about Paxos or flexible quorums is true. Each check gets a `Step` of explanation_facts.py, and the data.

The checks share no code with the narrator.
"""

import re
from itertools import cycle, islice

from raft_lab import Paxos
from raft_lab.raft.log import Noop
from raft_lab.raft.state import Candidate, ReadDone

CHANGES_OF_LOG = {"takes_from_votes", "proposes_again", "proposes_them_again", "gives_new_term", "overwrites"}
CHANGES_OF_LOG |= {"deletes_rest", "keeps_old_term"}


def is_paxos(s):
    return issubclass(s.before.behaviour, Paxos)


def votes_needed(s, voters):
    return s.before.behaviour.quorums.elect or len(voters) // 2 + 1


def copies_needed(s, voters):
    return s.before.behaviour.quorums.commit or len(voters) // 2 + 1


def can_elect(s, servers):
    size = s.before.behaviour.quorums.elect
    return len(servers) >= size if size else s.old.configuration.has_quorum(servers)


def can_commit(s, servers):
    size = s.before.behaviour.quorums.commit
    return len(servers) >= size if size else s.old.configuration.has_quorum(servers)


def numbers(text):
    return [int(number) for number in re.findall(r"\b\d+", text)]


def span(f):
    return range(f["entries"].first, f["entries"].last + 1)


def values(entries):
    """What a log or a sequence of entries has at each index, without the terms."""
    indexed = enumerate(entries, start=1) if isinstance(entries, tuple) else entries
    return {index: entry.value for index, entry in indexed}


def is_named(value, words):
    if isinstance(value, Noop):
        return words == "a no-op"
    if words == "the start of a session":
        return value.seq == 0
    return words == f'"{value.op}"' or words.partition("'s ")[0] == value.op.split()[-1]


# Terms and votes


def owner(s, term):
    """Deal out the terms to the servers, like cards."""
    return next(islice(cycle(sorted(s.before.servers)), term - 1, None))


def starts(s, f):
    return isinstance(s.new.role, Candidate) and s.old.current_term < s.new.current_term == f["term"]


def skips(s, f):
    skipped = range(s.old.current_term + 1, f["term"])
    told = numbers(f["skipped"])
    is_next = owner(s, f["term"]) == s.name and s.name not in [owner(s, term) for term in skipped]
    return starts(s, f) and is_next and (told[0], told[-1]) == (skipped[0], skipped[-1])


def sent_with_vote(s):
    [vote] = [m for m in s.said if getattr(m, "vote_granted", False)]
    return list(getattr(vote, "entries", ()))


def own_entries(s):
    return [entry for _, entry in s.old.log]


def brings(s, f):
    own = values(s.old.log)
    news = {index: value for index, value in values(s.m.entries).items() if own.get(index) != value}
    listed = re.findall(r"(?:^|, | and )(.+?) as entry (\d+)", f["news"])
    if not listed:
        return numbers(f["news"]) == [len(news)]
    return [int(index) for _, index in listed] == list(news) and all(is_named(news[int(i)], w) for w, i in listed)


# A new leader


def voters_logs(s):
    return [*s.old.extra["reported"], getattr(s.m, "entries", ())]


def known_at(s, index):
    """The entries that a new leader knows of at one index."""
    return [log[index - 1] for log in (own_entries(s), *voters_logs(s)) if index <= len(log)]


def is_elected(s):
    return s.new.is_leader and not s.old.is_leader


def passes_over(s, f):
    """The rival is the entry with the highest term among those that the leader has not written."""
    written = values(s.new.log).get(f["index"])
    others = [entry for entry in known_at(s, f["index"]) if entry.value != written]
    is_known = any(entry.term == f["rival_term"] and is_named(entry.value, f["rival"]) for entry in others)
    return is_elected(s) and is_known and f["rival_term"] == max(entry.term for entry in others)


def chooses(s, f):
    written = values(s.new.log)[f["index"]]
    terms = [entry.term for entry in known_at(s, f["index"]) if entry.value == written]
    return passes_over(s, f) and is_named(written, f["chosen"]) and f["chosen_term"] == max(terms, default=None)


def is_decided_by_terms(s, index):
    """The leader has written one of several commands that it knows of, and the best rival has another term."""
    written = values(s.new.log)[index]
    chosen = [entry.term for entry in known_at(s, index) if entry.value == written]
    rivals = [entry.term for entry in known_at(s, index) if entry.value != written]
    return bool(chosen and rivals) and max(chosen) != max(rivals)


def is_new(s, index):
    return values(s.old.log).get(index) != values(s.new.log)[index]


def takes_from_votes(s, f):
    def was_reported(index):
        return any(values(log).get(index) == values(s.new.log)[index] for log in voters_logs(s))

    return is_elected(s) and all(is_new(s, index) and was_reported(index) for index in span(f))


def proposes_again(s, f):
    def was_known(index):
        return values(s.new.log)[index] in [entry.value for entry in known_at(s, index)]

    has_own_term = {s.new.log.term(index) for index in span(f)} == {f["term"]} == {s.new.current_term}
    return is_elected(s) and has_own_term and all(map(was_known, span(f)))


# A follower


def is_rest(s, f):
    return s.m.prev_log_index + len(s.m.entries) < f["entries"].first and f["entries"].last == s.old.log.last_index


def sent_at(s, index):
    return dict(enumerate(s.m.entries, start=s.m.prev_log_index + 1))[index]


def mistakes_entry(s, f):
    own, sent = s.new.log.entry(f["index"]), sent_at(s, f["index"])
    return s.old.log == s.new.log and own.term == sent.term and own.value != sent.value


def misreads_commit(s, f):
    leader, index = s.before.servers[f["src"]], f["differing"]
    differs = values(leader.log)[index] != values(s.new.log)[index] and index <= leader.commit_index
    return differs and index in span(f) and tuple(f["entries"]) == (s.old.commit_index + 1, s.new.commit_index)


# Quorums


def leads_with(s, f):
    is_needed = numbers(f["needed"]) == [votes_needed(s, s.before.servers)]
    return is_elected(s) and s.new.current_term == f["term"] and f["votes"] == s.votes and is_needed


def commits_with(s, f):
    is_needed = numbers(f["needed"]) == [copies_needed(s, s.before.servers)]
    return s.committed(f) and f["holders"] <= s.stores(f["entries"].last) and is_needed


def lacks_copies(s, f):
    """No server is left out that has the log with the very same last entry."""
    last = f["entries"].last
    exact = {name for name in s.stores(last) if s.on_disks(last).get(name) == dict(s.new.log).get(last)}
    return commits_with(s, f) and exact <= f["holders"] and not can_commit(s, f["holders"])


def splits(s, f):
    def is_told(words, needed):
        able = {group for group in s.action.groups if len(group - s.before.crashed - s.before.paused) >= needed}
        if words == "each side has":
            return able == set(s.action.groups)
        return able == {frozenset(side.split(", ")) for side in re.findall(r"\{(.*?)\}", words)}

    votes, copies = votes_needed(s, s.before.servers), copies_needed(s, s.before.servers)
    are_sizes = (numbers(f["votes"]), f["copies"]) == ([votes], copies)
    return are_sizes and is_told(f["electing"], votes) and is_told(f["committing"], copies)


def splits_by_has_quorum(s, f):
    def has_quorum(group):
        running = group - s.before.crashed - s.before.paused
        return s.before.behaviour(s.before.servers[min(group)]).has_quorum(running)

    able = set(filter(has_quorum, s.action.groups))
    if f["electing"] == "each side has":
        return able == set(s.action.groups)
    return able == {frozenset(side.split(", ")) for side in re.findall(r"\{(.*?)\}", f["electing"])}


CHECKS_OF_RELATIVES = {
    "owns_term": lambda s, f: starts(s, f) and owner(s, f["term"]) == s.name,
    "skips_to_own_term": skips,
    "although_shorter": lambda s, f: s.m.src == f["candidate"] and s.m.last_log_index < len(s.old.log),
    "although_older": lambda s, f: s.m.src == f["candidate"] and s.m.last_log_term < own_entries(s)[-1].term,
    "vote_carries_log": lambda s, f: sent_with_vote(s) == own_entries(s) and numbers(f["count"]) == [len(s.old.log)],
    "vote_brings": brings,
    "chooses_latest": lambda s, f: chooses(s, f) and f["chosen_term"] > f["rival_term"],
    "chooses_older": lambda s, f: chooses(s, f) and f["chosen_term"] < f["rival_term"],
    "takes_from_votes": takes_from_votes,
    "proposes_again": proposes_again,
    "proposes_them_again": lambda s, f: takes_from_votes(s, f) and proposes_again(s, f),
    "keeps_old_term": lambda s, f: is_elected(s) and all(s.new.log.term(i) != s.new.current_term for i in span(f)),
    "gives_new_term": lambda s, f: all(
        not is_new(s, i) and s.old.log.term(i) != s.new.log.term(i) == f["term"] for i in span(f)
    ),
    "overwrites": lambda s, f: all(i <= s.old.log.last_index and is_new(s, i) for i in span(f)),
    "keeps_rest": lambda s, f: is_rest(s, f) and all(s.old.log.entry(i) == s.new.log.entry(i) for i in span(f)),
    "deletes_rest": lambda s, f: is_rest(s, f) and s.new.log.last_index == f["entries"].first - 1,
    "does_not_store": lambda s, f: s.old.log == s.new.log and dict(s.new.log).get(f["index"]) != sent_at(s, f["index"]),
    "read_waits_for_noop": lambda s, f: (
        s.new.commit_index < f["index"] == max(i for i, value in values(s.new.log).items() if isinstance(value, Noop))
        and not s.done.answers
    ),
    "because_rival": lambda s, f: s.old.is_leader and (s.m.src, s.m.term) == (f["rival"], s.old.current_term),
    "mistakes_entry": mistakes_entry,
    "misreads_commit": misreads_commit,
    "leads_by_quorum": lambda s, f: leads_with(s, f) and can_elect(s, s.first_votes),
    "leads_by_own_vote": lambda s, f: leads_with(s, f) and s.votes == {s.name} and can_elect(s, {s.name}),
    "leads_without_quorum": lambda s, f: leads_with(s, f) and not can_elect(s, s.votes),
    "commits_by_quorum": lambda s, f: commits_with(s, f) and can_commit(s, f["holders"]),
    "commits_without_quorum": lacks_copies,
    "quorum_of_old_term": lambda s, f: (
        s.new.commit_index < f["index"]
        and s.new.log.term(f["index"]) == f["term"] < s.new.current_term
        and can_commit(s, s.stores(f["index"]))
    ),
    "lost_quorum": lambda s, f: not s.new.is_leader and not can_commit(s, {s.name, *s.old.role.in_touch}),
    "reads_as_quorum": lambda s, f: any(isinstance(a, ReadDone) for a in s.done.answers) and can_commit(s, {s.name}),
    "partition_with_quorums": splits,
    "partition_with_own_quorums": splits_by_has_quorum,
    "has_no_quorum": lambda s, f: (
        f["votes"] == s.new.role.votes and not s.before.behaviour(s.new).has_quorum(f["votes"])
    ),
}


def untold_in_paxos(s, facts):
    """What a reader must learn about a step of Paxos, but does not."""
    kinds = {fact.kind for fact in facts}
    if s.old is None or s.action.verb in ("crash", "restart", "wipe"):
        return []
    of_log = {*CHANGES_OF_LOG, "stores", "stores_from", "deletes", "erases", "appends_noop"}
    told = {index for fact in facts if fact.kind in of_log for index in span(fact.data)}
    told |= {fact.data["index"] for fact in facts if fact.kind in ("appends_command", "appends_for_later")}
    old, new = dict(s.old.log), dict(s.new.log)
    missing = [f"entry {i}" for i in old.keys() | new.keys() if old.get(i) != new.get(i) and i not in told]
    if (
        "campaigns" in kinds
        and owner(s, s.new.current_term) == s.name
        and not kinds & {"owns_term", "skips_to_own_term"}
    ):
        missing.append("whose term it is")
    if "votes" in kinds and s.last(s.old.log) > (s.m.last_log_term, s.m.last_log_index):
        missing += [] if kinds & {"although_shorter", "although_older"} else ["that the candidate is behind"]
    if is_elected(s):
        open_indexes = range(s.old.commit_index + 1, s.new.log.last_index + 1)
        has_choice = any(is_decided_by_terms(s, index) for index in open_indexes)
        if has_choice and not any(kind.startswith("chooses_") for kind in kinds):
            missing.append("the choice")
    return missing
