"""Students who see only the picture of a shift. They share no code with the engine, and each may hold one false belief.

Each returns what it decides: a vote, the log afterwards or None for a refusal, or the commit index.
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
    if (has_conflict and belief != "a conflict") or belief == "a late message":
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
    if belief == "an own entry that covers older ones" and sight.log[committed].term < sight.term:
        return committed
    return allowed


STUDENTS = {"voter": voter, "follower": follower, "leader": leader}
