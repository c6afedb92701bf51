"""Sum up the requests of clients, and what allows a leader to answer them."""

from collections.abc import Sequence

from raft_lab.raft import Leader
from raft_lab.raft.state import ReadDone
from raft_lab.sim import actions
from raft_lab.sim.narration.captions.choice import Caption
from raft_lab.sim.narration.facts.server_step import ServerStep
from raft_lab.sim.narration.key_steps.logs import data_in_words
from raft_lab.sim.narration.key_steps.phrases import contents, numbered, own_list, sentences, they, unsettled_term
from raft_lab.sim.shop.harms import harms


def request_caption(steps: Sequence[ServerStep], own: Caption) -> Caption:
    """Tell that a server gets a read, or one or several commands. `own` is the caption of the last step."""
    last = steps[-1]
    written = range(steps[0].old.log.last_index + 1, last.new.log.last_index + 1)
    if isinstance(last.action, actions.Read) and last.new.is_leader:
        return Caption(own.headline, sentences([own.reason, unsettled_term(last.new), _not_applied(last)]))
    if not written:
        return own
    place = f"into its log as {numbered(written)}, in term {last.new.current_term}"
    if len(steps) == 1:
        return Caption(own.headline, f"{last.name} writes it {place}. It does not answer yet.")
    headline = f"{last.name} takes {len(steps)} {'orders' if last.before.is_shop else 'commands'}."
    return Caption(headline, f"It writes them {place}.")


def answer_caption(step: ServerStep, own: Caption) -> Caption:
    """Tell of a commit or an answer, with what the step's `own` caption leaves out."""
    reads = {answer.id for answer in step.done.answers if isinstance(answer, ReadDone)}
    if reads:
        why = _confirmation(step, reads) or own.reason
        parts = [why, _caught_up(step), _not_applied(step), _successor(step)]
    elif ignorance := _unknown_sale(step):  # the alarm needs the rest of the band
        parts = [ignorance]
    elif step.diff.committed:
        voters = "" if step.old.configuration.is_joint else own_list(step.name, step.done.world)
        parts = [own.reason, _false_copies(step), voters]
    elif copies := step.traits.copies_for_a_ticket:
        parts = [f"{step.name} has now heard that {copies} servers have the order. In this shop, that is enough."]
    else:
        parts = [own.reason]
    return Caption(own.headline, sentences(parts))


def _false_copies(step: ServerStep) -> str:
    """Name the followers on which a leader counts for a commit, although they do not have the entry."""
    role, index = step.new.role, step.new.commit_index
    progress = role.progress if isinstance(role, Leader) else {}
    empty_handed = {peer for peer in progress if progress[peer].match_index >= index} - step.holders(index)
    if not empty_handed:
        return ""
    return (
        f"{step.name} believes that {they(empty_handed, 'has', 'have')} its entry {index} on disk, but that is not so."
    )


def _unknown_sale(step: ServerStep) -> str:
    """If an answer harms a customer, say what the server knew of earlier sales."""
    is_harmful = len(list(harms(step.done.world))) > len(list(harms(step.before)))
    data = data_in_words(step.old.machine.data, step.before)
    return f"Just before, {step.name}'s table had {data}." if is_harmful and data else ""


def _confirmation(step: ServerStep, reads: set[str]) -> str:
    """Say who has answered a heartbeat that the leader sent after these reads had come."""
    before, after = step.old.role, step.new.role
    if not (isinstance(before, Leader) and isinstance(after, Leader)):
        return ""
    needed = max((read.round for read in before.reads if read.id in reads), default=0)
    peers = [peer for peer, progress in after.progress.items() if progress.acked_round >= needed > 0]
    return f"Since the question came, {they(peers, 'has', 'have')} confirmed that {step.name} leads." if peers else ""


def _caught_up(step: ServerStep) -> str:
    if not step.diff.committed or step.new.last_applied != step.new.commit_index:
        return ""
    applied = contents(step.new.log, step.diff.committed, step.before)
    return f"Its commit index has just reached entry {step.new.commit_index}, so it has applied {applied}."


def _not_applied(step: ServerStep) -> str:
    committed = step.done.world.ghosts.committed
    missing = range(step.new.last_applied + 1, committed.last_index + 1)
    if not missing:
        return ""
    what = contents(committed, missing, step.before)
    return f"{step.name} has not applied {what}, which the cluster has committed."


def _successor(step: ServerStep) -> str:
    later = [state for state in step.before.servers.values() if state.current_term > step.new.current_term]
    leaders = [state for state in later if state.is_leader]
    return f"It has not heard that {leaders[0].id} leads term {leaders[0].current_term}." if leaders else ""
