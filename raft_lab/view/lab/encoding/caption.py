"""The caption of a step at which nothing happens: the first one, or one that only lets time pass.

Most labs open at such a step, often with a question. So the caption tells what the picture shows, and predicts nothing.
"""

from collections.abc import Iterator, Sequence

from raft_lab.base.words import names
from raft_lab.sim import Step, World, actions
from raft_lab.sim.narration.captions.choice import Caption, caption_of
from raft_lab.sim.narration.captions.conditions import condition, running_leaders
from raft_lab.sim.narration.captions.opening import opening_fact
from raft_lab.sim.narration.machine_words import words_of
from raft_lab.sim.narration.wording import Sentence
from raft_lab.sim.shop.backup import has_backup
from raft_lab.sim.traits import ServerTraits
from raft_lab.view.lab.client_requests.client_record import record_of

_MAX_LEADERS = 3  # if there are more, the headline only counts them
_MAX_NAME_LIST_CHARS = 24  # a longer list of servers or clients is only counted


def caption_in_lab(step: Step, sentence: Sentence) -> Caption:
    """Return the caption of a step's sentence. If nothing happens, say who leads, who is down and who waits."""
    world, own = step.world, Caption(sentence.headline, sentence.reason)
    is_beginning = step.parent is None
    if not (is_beginning or isinstance(step.action, actions.Wait)):
        return own
    if ServerTraits(world.behaviour).is_read_from_logs or condition(world, None, words_of(world.behaviour)):
        return own  # it is all that is known, or it already describes the condition
    troubles = " ".join(_troubles(step))
    if is_beginning:
        return Caption(own.headline, troubles or own.reason)
    return Caption(_who_leads(world), troubles or "No server is down, and no link is cut.")


def _who_leads(world: World) -> str:
    if not has_backup(world.behaviour):
        return caption_of(opening_fact(world)).headline
    primaries = running_leaders(world)
    if len(primaries) == 1:
        return f"{primaries[0].id} is the primary."
    return "More than one server acts as the primary." if primaries else "There is no primary."


def _troubles(step: Step) -> Iterator[str]:
    """Yield a sentence for each way in which the cluster differs from a healthy one that has nothing to do."""
    world = step.world
    if 2 <= len(leaders := running_leaders(world)) <= _MAX_LEADERS and not has_backup(world.behaviour):
        yield names([f"{leader.id} leads term {leader.current_term}" for leader in leaders]) + "."
    if world.crashed:
        yield _they_are(sorted(world.crashed), "server", "down")
    if world.paused:
        yield _they_are(sorted(world.paused), "server", "paused")
    if world.cuts:
        links = {frozenset(link) for link in world.cuts}
        yield "A link is cut." if len(links) == 1 else "Some links are cut."
    latest_requests = {request.client: request for request in record_of(step).requests}
    if waiting := [client for client, request in latest_requests.items() if request.is_waiting]:
        yield _they_are(waiting, "client", "waiting for an answer")


def _they_are(members: Sequence[str], kind: str, state: str) -> str:
    """Return a sentence such as "S1 and S2 are down."."""
    listed = names(members)
    can_name_them = len(listed) <= _MAX_NAME_LIST_CHARS and not listed.startswith("client ")
    if len(members) == 1:
        return f"{listed} is {state}." if can_name_them else f"One {kind} is {state}."
    return f"{listed} are {state}." if can_name_them else f"{len(members)} {kind}s are {state}."
