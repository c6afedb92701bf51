"""Students who see only the picture of a shift. They share no code with the engine, and each may hold one false belief.

Each returns what it decides, in the form of an option's `result`.
"""

import re


def voter(sight, belief=""):
    request, candidate = sight.letter, sight.letter.title.split()[0]
    index, term = [int(number) for number in re.findall(r"\d+", request.words)] or (0, 0)
    own_index, own_term = (sight.log[-1].index, sight.log[-1].term) if sight.log else (0, 0)
    has_voted_for_another = sight.facts[1] not in ("has not voted", f"voted for {candidate}")
    is_new_term = request.term > sight.term and belief != "a new term"
    if request.term < sight.term and belief != "an old term":
        return False
    if request.term == sight.term and belief == "a vote that is still free":
        return False
    if has_voted_for_another and not is_new_term and belief != "a second candidate":
        return False
    if belief in ("a longer log of an older term", "a shorter log of a newer term"):
        return index >= own_index
    if belief == "a shorter log":
        return term >= own_term
    if belief == "equal logs":
        return (term, index) > (own_term, own_index)
    return (term, index) >= (own_term, own_index)


def follower(sight, belief=""):
    message, log = sight.letter, {slip.index: slip.term for slip in sight.log}
    sent = {slip.index: slip.term for slip in message.slips}
    if message.term < sight.term and belief != "an old leader":
        return None
    if message.term > sight.term and belief == "a new leader":
        return None
    if message.after.index not in log:
        if belief != "a missing entry":
            return None
    elif log[message.after.index] != message.after.term and belief != "another term before the entries":
        return None
    has_conflict = any(log.get(index, term) != term for index, term in sent.items())
    if (has_conflict and belief != "a conflict") or belief in ("a late message", "matching entries of an older term"):
        log = {index: term for index, term in log.items() if index <= message.after.index}
    return tuple(sorted((log | sent).items()))


def leader(sight, belief=""):
    committed = sum(not slip.is_pending for slip in sight.log)
    needed = (len(sight.confirmations) + 1) // 2 + 1 - (belief == "too few copies")
    allowed = committed
    for slip in sight.log[committed:]:
        copies = sum(one.index >= slip.index for one in sight.confirmations) + (belief != "your own copy")
        if copies >= needed and (slip.term == sight.term or belief == "an entry of an older term"):
            allowed = slip.index
    if allowed > committed and belief == "unconfirmed entries":
        return len(sight.log)
    if belief == "older entries before one of your term" and sight.log[committed].term < sight.term:
        return committed
    return allowed


def snapshot(sight, belief=""):
    [sent], last = sight.letter.slips, sight.log[-1].index
    committed = int(sight.facts[1].split()[-1])
    has_its_last_entry = any((slip.index, slip.term) == (sent.index, sent.term) for slip in sight.log)
    if sent.index <= committed and belief != "an old snapshot":
        return committed, last
    if sent.index > last and belief == "a snapshot beyond your log":
        return committed, last
    keeps = has_its_last_entry and belief != "a matching last entry"
    return sent.index, last if keeps or belief == "a conflicting last entry" else sent.index


def joint(sight, belief=""):
    old, new = ((set(group.have), set(group.servers)) for group in sight.groups)
    counted = {
        "only the old list": [old],
        "only the new list": [new],
        "a list without you": [old, (new[0] | {sight.you}, new[1])],
        "most of both lists merged": [(old[0] | new[0], old[1] | new[1])],
        "servers on both lists": [(old[0] | new[0], old[1] | new[1])],
    }.get(belief, [old, new])
    if belief == "a majority of each list" and all(have != servers for have, servers in counted):
        return False
    return all(len(have) > len(servers) / 2 for have, servers in counted)


def read(sight, belief=""):
    words = sight.letter.words
    confirmed = [int(index) for index in re.findall(r"up to (\d)", words)]
    committed = [slip for slip in sight.log if not slip.is_pending]
    committed += [slip for slip in sight.log if slip.index in confirmed and slip.term == sight.term]
    is_confirmed = "after Mia" in words or ("before Mia" in words and belief == "a reply to an earlier round")
    if belief == "one reply of two" or (belief == "a pending order" and sight.log[-1] not in committed):
        return False
    knows_its_commits = any(slip.term == sight.term for slip in committed) or belief == "no commit in your term"
    return knows_its_commits and (is_confirmed or belief == "no round of heartbeats")


def worker(sight, belief=""):
    fields, customer = dict(sight.letter.fields), sight.facts[1].split()[-1]
    if not fields:
        return "say “sold out”" if belief == "a timeout" else "send it again"
    if fields["succeeded"] == "True":
        return "send it again" if belief == "a check that passes" else "print the ticket"
    is_mine = customer in fields.values() and belief != "your own customer’s name"
    is_mine |= belief in ("another buyer’s name", "another name after a timeout")
    return "print the ticket" if is_mine else "say “sold out”"


def pod(sight, belief=""):
    def seconds(time):
        hours, minutes, rest = map(int, time.split(":"))
        return 3600 * hours + 60 * minutes + rest

    lease, now = dict(sight.letter.fields), seconds(sight.notes[-1].when)
    alike = [note for note in sight.notes if note.what == lease["renewTime"]]
    if lease["holderIdentity"] == "(empty)":
        return belief != "no holder"
    if belief in ("a short silence", "a long silence"):
        return belief == "a short silence" and len(alike) > 1
    since = alike[0].when
    if "whose clock" in belief:
        since = lease["renewTime"]
    if belief == "a record that has just changed":
        since = sight.notes[0].when
    return now - seconds(since) > int(lease["leaseDurationSeconds"])


STUDENTS = {student.__name__: student for student in (voter, follower, leader, snapshot, joint, read, worker, pod)}
