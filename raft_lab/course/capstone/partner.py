"""The shop that plays the stages that a student has not written yet, and where it differs from the student's page."""

import functools
from dataclasses import replace

from raft_lab.base.errors import HandlerError
from raft_lab.check.directed_runs.server_step import ServerStep
from raft_lab.check.directed_runs.trial import Trial, event_of
from raft_lab.course.capstone.stages import page_handles
from raft_lab.raft import Outcome, Server
from raft_lab.raft.messages import AppendEntries, AppendEntriesReply, RequestVote, RequestVoteReply
from raft_lab.raft.state import Leader
from raft_lab.sim.actions import Crash
from raft_lab.sim.shop.server import Shop


class Partner(Shop):
    """A correct leader that asks much of its followers: its heartbeats are empty, and it goes back further than needed.

    A leader that always sends the first missing entry would hide several mistakes of a follower. That entry removes an
    old leader's leftovers before the follower can confirm or commit them.
    """

    another_machine = True

    def on_heartbeat_timeout(self) -> None:
        """Send every peer an AppendEntries without entries."""
        if isinstance(self.role, Leader):
            for peer, known in self.role.progress.items():
                self.send(self._entries_message(peer, known.next_index - 1, ()))

    def on_append_entries_reply(self, m: AppendEntriesReply) -> None:
        """Send the entries after the last one that the follower has confirmed. This needs no hints in a refusal."""
        known = self.hear(m)
        if known is None:
            return
        if m.success and m.match_index > known.match_index:
            self.note_match(m.src, m.match_index)
        elif known.match_index < self.log.last_index:
            self.note_progress(m.src, replace(known, next_index=known.match_index + 1))
            self.send_append_entries(m.src)


@functools.cache
def partner(entries_per_message: int) -> type[Partner]:
    """Return a `Partner` whose messages carry at most this many entries."""
    attributes = {"__module__": __name__, "another_machine": True, "max_entries_per_message": entries_per_message}
    return type("Shop", (Partner,), attributes)


def takes_same_steps(server: type[Server], playing: int, run: Trial) -> bool:
    """Return whether a `server` with this many of the page's stages would take each step of a run and its forks."""
    for (state, action), outcome in run.outcomes.items():
        if page_handles(action, playing):
            continue
        try:
            is_crash = isinstance(action, Crash)
            if outcome != (Outcome(server.crashed(state)) if is_crash else server.step(state, event_of(action), 0)):
                return False
        except HandlerError:
            return False
    return True


def has_unusual_reply(step: ServerStep) -> bool:
    """Return whether a request gets no reply in this step, or a success that describes another request."""
    m = step.message
    if isinstance(m, RequestVote):
        return not step.sent(RequestVoteReply)
    if not isinstance(m, AppendEntries):
        return False
    replies = step.sent(AppendEntriesReply)
    usual = (m.prev_log_index, m.prev_log_index + len(m.entries))
    return not replies or any(reply.success and (reply.prev_log_index, reply.match_index) != usual for reply in replies)
