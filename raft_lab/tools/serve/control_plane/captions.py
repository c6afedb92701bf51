"""The caption below the picture. It says only what kubectl has answered, and what the servers have done."""

import textwrap

from raft_lab.base.words import names
from raft_lab.course.pictures.stack.frames import News
from raft_lab.tools.serve.control_plane.sale import KubectlCall
from raft_lab.tools.serve.control_plane.story import Story

_HOW_TO_ORDER = "An order creates a small record, the ConfigMap seat-14. Kubernetes refuses a name that already exists."
_LONGEST_COMMAND = 36  # characters in a headline
_SCHEDULER_WORDS = {"leads": "leads", "on standby": "is on standby", "killed": "was killed", "exited": "has exited"}


def caption_of(story: Story) -> News:
    """Return the latest news of the sale, or of what the reader has done after it."""
    match story.epilogue.subject if story.epilogue else None:
        case "servers":
            return News(_faults(story), _leadership(story))
        case "schedulers":
            return _of_schedulers(story)
        case KubectlCall() as call if call not in story.sale.calls:
            return News(_progress(call), _sentences(_faults(story), _leadership(story)))
    return _of_sale(story)


# The story


def _of_sale(story: Story) -> News:
    if story.sale.is_sold_twice:
        return News("Real Kubernetes has sold seat 14 twice.", _sentences(_votes(story), _loss(story), _owner(story)))
    deletion = story.sale.deletion
    if deletion and not deletion.is_running and not deletion.succeeded:
        return News("kubectl has not confirmed that the seat is free.", deletion.last_line)
    return _of_order(story, "Cleo") or _of_election(story) or _of_order(story, "Ben") or _of_opening(story)


def _of_opening(story: Story) -> News:
    if len(story.world.crashed) == 1:
        return News(f"{min(story.world.crashed)} is down, and misses every new entry.", _HOW_TO_ORDER)
    return News("Ben and Cleo both want seat 14.", _HOW_TO_ORDER)


def _of_order(story: Story, customer: str) -> News | None:
    match story.sale.outcome(customer):
        case "waiting":
            return News(f"{customer} orders seat 14.", "")  # this is often gone within a second
        case "created":
            return News(f"kubectl says “created”: {customer} has a ticket.", _copies(story))
        case "exists":
            reason = _sentences(_votes(story), _loss(story) or _survival(story), _owner(story))
            if story.seat.owner == customer:
                return News(f"kubectl says “already exists”: {customer}’s earlier order was stored.", reason)
            return News(f"Kubernetes refuses {customer}: seat 14 already exists.", reason)
        case "unknown":
            return News(f"{customer} cannot tell whether the order was stored.", story.sale.orders[customer].last_line)
    return None


def _of_election(story: Story) -> News | None:
    campaign = story.sale.campaign
    if story.seat.lost_by:
        return News(f"{story.seat.lost_by} has won the election.", _sentences(_votes(story), _loss(story)))
    if campaign is None:
        return None
    return News(f"The power is back, and {campaign.candidate} has asked for votes.", _votes(story))


def _copies(story: Story) -> str:
    entry = story.seat.sale
    if entry is None or story.seat.lost_by:
        return _loss(story)
    missed = f"{story.sleeper} has missed it." if story.sleeper else ""
    return _sentences(f"Raft has committed the order as entry {entry.index}.", missed)


def _votes(story: Story) -> str:
    campaign = story.sale.campaign
    if campaign is None or campaign.has_lost_logs or not campaign.votes:
        return ""
    if campaign.supporters:
        return f"{' and '.join(campaign.supporters)} voted for {campaign.candidate}, although it lacked Ben’s order."
    return f"{' and '.join(campaign.votes)} refused to vote for {campaign.candidate}, whose log was behind."


def _loss(story: Story) -> str:
    entry, leader = story.seat.sale, story.seat.lost_by
    if not (entry and leader):
        return ""
    if story.sale.campaign and story.sale.campaign.has_lost_logs:
        return f"The power cut erased the committed entry {entry.index}."
    if any(entry.is_in(state.log) for state in story.world.servers.values()):
        return f"{leader} became leader without the committed entry {entry.index}."
    return f"{leader}’s log then erased the committed entry {entry.index}."


def _survival(story: Story) -> str:
    campaign = story.sale.campaign
    if campaign is None:
        return _copies(story)
    if campaign.supporters:
        return "The order survived only by luck."
    return "So Ben’s order survived." if campaign.votes else "Ben’s order survived."


def _owner(story: Story) -> str:
    question, owner = story.sale.question, story.sale.named_owner
    if owner is not None:
        return f"The owner is {owner}."
    if question and not question.is_running:
        return f"kubectl could not say who has the seat: {question.last_line}"
    return ""


def _sentences(*sentences: str) -> str:
    return " ".join(filter(None, sentences))


# After the story


def _progress(call: KubectlCall) -> str:
    command = textwrap.shorten(call.line, _LONGEST_COMMAND, placeholder=" …") or "kubectl"
    if call.is_running:
        return f"“{command}” is running."
    # A write that has timed out may still be stored, so we do not say that it has failed.
    return f"“{command}” has succeeded." if call.succeeded else f"“{command}” did not report success."


def _faults(story: Story) -> str:
    world = story.world
    faults = [
        f"{names(sorted(servers))} {'is' if len(servers) == 1 else 'are'} {condition}."
        for servers, condition in ((world.crashed, "down"), (world.paused, "paused"))
        if servers
    ]
    return _sentences(*faults, "Cables are cut." if world.cuts else "") or "All servers are running."


def _leadership(story: Story) -> str:
    world, leader = story.world, story.leader
    if 2 * len({*world.crashed, *world.paused}) > len(world.servers):
        return "Raft needs a majority to commit new entries."
    if leader is None:
        return "Raft has no leader at the moment."
    return f"{leader.id} is the leader of term {leader.current_term}."


def _of_schedulers(story: Story) -> News:
    states = ", and ".join(f"{name} {_SCHEDULER_WORDS[state]}" for name, state in story.schedulers.items())
    return News(f"{states}.", "A scheduler must acquire the Lease before it works. Raft stores that Lease, too.")
