"""What followers and leaders promise."""

from raft_lab.check.directed_runs.promises.mistake import Mistake, Mistakes
from raft_lab.check.directed_runs.server_step import ServerStep
from raft_lab.raft import Command, Log
from raft_lab.raft.messages import AppendEntries, AppendEntriesReply
from raft_lab.raft.state import Follower, Leader, Rejected
from raft_lab.sim.actions import Propose
from raft_lab.sim.shop.orders import shop_order_of

# Followers


def follow(step: ServerStep, m: AppendEntries) -> Mistakes:
    """Check the answer to a leader."""
    old, new = step.old, step.new
    successes = [reply for reply in step.sent(AppendEntriesReply) if reply.success]
    if m.term < old.current_term:
        if successes or new.log != old.log:
            yield Mistake("old_leader_obeyed")
        if new.leader_id == m.src != old.leader_id:
            yield Mistake("old_leader_noted")
        return
    if not isinstance(new.role, Follower):
        yield Mistake("stays_candidate")
    leaders_log = step.ledger.leaders_logs[m.term]
    yield from _consistency_check(step, m, has_accepted=bool(successes))
    yield from _store(step, leaders_log)
    for reply in successes:
        yield from _confirm(step, m, reply, leaders_log)
    if not step.outcome.timer_reset:
        yield Mistake("no_timer_at_leader")


def _consistency_check(step: ServerStep, m: AppendEntries, has_accepted: bool) -> Mistakes:
    log, prev = step.old.log, m.prev_log_index
    matches = log.matches(prev, m.prev_log_term)
    if has_accepted and prev > log.last_index:
        yield Mistake("gap_accepted")
    if has_accepted and not matches:
        yield Mistake("mismatch_accepted", own_term=log.term(prev))
    is_outdated = prev + len(m.entries) < step.ledger.confirmed.get(step.key, 0)
    if matches and not has_accepted and not is_outdated:
        yield Mistake("match_refused")


def _store(step: ServerStep, leaders_log: Log) -> Mistakes:
    """Check the new log. A follower may delete entries that its leader lacks at any time, but no others."""
    old, new = step.old.log, step.new.log
    if new is old:
        return
    shared = new.common_with(leaders_log)
    if shared < old.common_with(leaders_log):
        yield Mistake("matching_entry_deleted", index=shared + 1)
    if shared < new.last_index and not new.same_prefix(old, new.last_index):
        yield Mistake("logs_mixed", index=shared + 1)


def _confirm(step: ServerStep, m: AppendEntries, reply: AppendEntriesReply, leaders_log: Log) -> Mistakes:
    shared = step.new.log.common_with(leaders_log)
    reach = m.prev_log_index + len(m.entries)
    skips_committed = m.prev_log_index < step.old.commit_index == reply.match_index  # as etcd does
    if shared < reach and not skips_committed:
        yield Mistake("entry_not_stored", index=shared + 1)
    if reply.match_index > shared:
        yield Mistake("confirms_too_much", claimed=reply.match_index, shared=shared)
    if reply.match_index < reach and not skips_committed:
        yield Mistake("confirms_too_little", claimed=reply.match_index, reach=reach)


# Leaders


def serve(step: ServerStep, command: str) -> Mistakes:
    """Check that a leader appends a client's command, and that other servers send the client on."""
    old, new = step.old, step.new
    redirects = [answer for answer in step.outcome.answers if isinstance(answer, Rejected)]
    if old.is_leader:
        if _new_commands(step) != [command]:
            yield Mistake("command_not_appended")
        if redirects:
            yield Mistake("leader_redirects")
        return
    if new.log != old.log:
        yield Mistake("non_leader_appends", role=step.before.role(old.id))
    if not redirects:
        yield Mistake("no_redirect")
    leader = step.ledger.followed.get(step.key)
    if leader and redirects[0].leader_id != leader:
        named = redirects[0].leader_id
        is_outdated = named is None or (named != old.id and named in step.after.ghosts.leader_of.values())
        yield Mistake("outdated_redirect" if is_outdated else "wrong_redirect", leader=leader, named=named)
    if step.outcome.timer_reset:
        yield Mistake("timer_at_client")


def _new_commands(step: ServerStep) -> list[object]:
    old, new = step.old.log, step.new.log
    added = new.after(min(old.last_index, new.last_index))
    return [entry.value.op for entry in added if isinstance(entry.value, Command)]


def heartbeat(step: ServerStep) -> Mistakes:
    """Check that every peer gets a heartbeat."""
    if step.new.is_leader and (peers := step.left_out(AppendEntries)):
        yield Mistake("no_heartbeat", peer=peers[0])


def keep_log(step: ServerStep) -> Mistakes:
    """Check that a log changes only through a leader, which only appends entries of its own term."""
    old, new = step.old.log, step.new.log
    if new is old or isinstance(step.message, AppendEntries) or new == old:
        return
    if not step.new.is_leader:
        yield Mistake("log_changed")
    if not new.same_prefix(old, old.last_index):
        yield Mistake("leader_rewrites", index=new.common_with(old) + 1)
    for entry in new.after(old.last_index):
        if entry.term != step.new.current_term:
            yield Mistake("wrong_entry_term", entry_term=entry.term)
    if not isinstance(step.action, Propose) and any(map(shop_order_of, _new_commands(step))):
        yield Mistake("order_invented")


def send_entries(step: ServerStep, sent: AppendEntries) -> Mistakes:
    """Check that an AppendEntries comes from a leader, and describes its log correctly."""
    log, prev = step.new.log, sent.prev_log_index
    if not step.new.is_leader:
        yield Mistake("non_leader_sends", role=step.after.role(sent.src), sent=sent)
    if not 0 <= prev <= log.last_index:
        yield Mistake("prev_outside_log", sent=sent)
    if sent.prev_log_term != log.term(prev):
        yield Mistake("wrong_prev_term", sent=sent, own_term=log.term(prev))
    if sent.entries and sent.entries != log.after(prev, len(sent.entries)):
        yield Mistake("wrong_entries", sent=sent, first=prev + 1)
    if sent.leader_commit > step.after.ghosts.committed.last_index:
        yield Mistake("wrong_commit_sent", sent=sent)


def know_followers(step: ServerStep) -> Mistakes:
    """Check each match_index that a leader has just set: the follower has confirmed it, or at least it is true."""
    old, new, m = step.old, step.new, step.message
    if not isinstance(new.role, Leader) or new.role is old.role:
        return
    for peer, progress in new.role.progress.items():
        claimed = progress.match_index
        if claimed <= step.ledger.confirmed.get((peer, new.current_term), 0):
            continue
        if isinstance(old.role, Leader) and claimed <= old.role.progress[peer].match_index:
            continue
        shared = new.log.common_with(step.after.servers[peer].log)
        if claimed <= shared:
            continue
        if not step.still_leads:
            yield Mistake("false_first_match", peer=peer, claimed=claimed, shared=shared)
        if m and m.term < new.current_term:
            yield Mistake("old_reply_believed", peer=peer, claimed=claimed, shared=shared)
        yield Mistake("false_match", peer=peer, claimed=claimed, shared=shared)


# Both


def commit(step: ServerStep) -> Mistakes:
    """Check that a higher commit_index covers only entries that can never be lost."""
    new, index = step.new, step.new.commit_index
    if index <= step.old.commit_index or new.log.same_prefix(step.before.ghosts.committed, index):
        return
    if index > new.log.last_index:
        yield Mistake("leader_commits_beyond_log" if new.is_leader else "commits_beyond_log")
    if not new.is_leader:
        yield Mistake("follower_commits")
    copies = sum(state.log.same_prefix(new.log, index) for state in step.after.servers.values())
    if copies < step.majority:
        yield Mistake("too_few_copies", count=copies)
    if new.log.term(index) != new.current_term and copies < len(step.after.servers):
        yield Mistake("old_term_committed", entry_term=new.log.term(index))
