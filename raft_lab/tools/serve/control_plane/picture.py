"""Describe the live cluster as a frame of the stack, the picture that also shows our imitation of Kubernetes."""

from raft_lab import State
from raft_lab.course.pictures.stack.etcd import encode_server_card
from raft_lab.course.pictures.stack.frames import SEAT
from raft_lab.tools.serve.control_plane.captions import caption_of
from raft_lab.tools.serve.control_plane.sale import ORDERS, Sale
from raft_lab.tools.serve.control_plane.seat import SeatEntry
from raft_lab.tools.serve.control_plane.story import Story
from raft_lab.view.payload import Json


def frame_of(story: Story) -> Json:
    """Return a `StackFrame`, whose logs have only the seat's first entry and its latest one."""
    caption = caption_of(story)
    return {
        "headline": caption.headline,
        "reason": caption.reason,
        "note": "",
        "cards": [_encode_terminal(story.sale, customer) for customer in ORDERS],
        "servers": [_encode_server(story, state) for state in story.world.servers.values()],
        "record": {"title": "Who has seat 14?", "value": story.seat.owner or "nobody", "revision": 0, "annotation": ""},
    }


def _encode_terminal(sale: Sale, customer: str) -> Json:
    order = sale.orders.get(customer)
    return {
        "name": f"{customer}’s terminal",
        "command": f"kubectl {order.line}" if order else "",
        "says": order.last_line if order else "",
        "look": "terminal",
        "label": None,
        "person": customer,
        "seat": SEAT if sale.outcome(customer) == "created" else 0,
        "is_refused": sale.outcome(customer) == "exists",
        "colour": "",
    }


def _encode_server(story: Story, state: State) -> Json:
    entries = story.seat.entries
    shown = entries if len(entries) <= 2 else [entries[0], entries[-1]]
    absent = [entry for entry in shown if not entry.is_in(state.log)]
    erased = [entry for entry in absent if state.id in entry.seen_on]
    return {
        **encode_server_card(story.world, state),
        "entries": [_encode_entry(entry) for entry in shown if entry not in absent],
        "missed": [entry.index for entry in absent if entry not in erased],
        "erased": _encode_entry(erased[0]) if erased else None,
        "vote": _vote_of(story, state.id),
    }


def _vote_of(story: Story, server: str) -> str:
    campaign = story.sale.campaign
    if campaign is None or server not in campaign.votes or story.has_moved_on:
        return ""
    if not campaign.supporters and story.world.servers[campaign.candidate].is_leader:
        return ""  # it has caught up and won a later election, so the old refusals would look false
    return f"✓ voted for {campaign.candidate}" if campaign.votes[server] else f"✕ no vote for {campaign.candidate}"


def _encode_entry(entry: SeatEntry) -> Json:
    return {
        "index": entry.index,
        "term": entry.term,
        "kind": "command",
        "text": f"{entry.owner}, seat {SEAT}",
        "lines": [entry.owner, f"seat {SEAT}"],
        "writer": entry.owner,
        "customer": entry.owner if entry.owner in ORDERS else "",
        "is_committed": True,
        "has_failed": entry.has_failed,
    }
