"""Can a guarded resource accept a former leader's write after a write of its successor?"""

from collections import deque
from collections.abc import Sequence
from typing import Any, NamedTuple

from raft_lab.kube.pods.guarded import NONE, RESOURCE_VERSION, TRANSITIONS
from raft_lab.kube.search.attacks import Attack
from raft_lab.kube.search.proof import Proof, prove_no_overlap
from raft_lab.kube.search.question import NEW, OLD, Fence, Question
from raft_lab.kube.search.stage import FIRST_TOKEN, MOMENT_S, StagedElection

SAMPLE_TOKENS = ((FIRST_TOKEN, FIRST_TOKEN + 1), (FIRST_TOKEN, FIRST_TOKEN + 3), (1, 2), (10, 11), (999, 70_000))
"""The tokens of a leader and its successor with which a student's fence is tried."""

MAX_STATES = 2000  # a fence that counts its calls has endless states, and each call is slow


class _Resource(NamedTuple):
    """The guarded resource, between the writes of two leaders."""

    remembered: Any = None  # what the fence remembers
    has_new_write: bool = False  # whether it has accepted a write of the successor
    is_harmed: bool = False  # whether it has accepted a write of the former leader after that

    def after_write(self, fence: Fence, pod: str, token: int) -> "tuple[bool, _Resource]":
        """Return whether the fence accepts a write, and the resource after it."""
        is_accepted, remembered = fence(self.remembered, token)
        if not is_accepted:
            return False, self._replace(remembered=remembered)
        return True, _Resource(remembered, self.has_new_write or pod == NEW, self.has_new_write and pod == OLD)


class Orders(NamedTuple):
    """The result of trying all orders in which the writes of two leaders can arrive.

    Attributes:
        harmful: the writers in the shortest order that ends with a late write; empty if none was found.
        visited: how many states of the resource were visited.
        is_complete: whether these were all.
    """

    harmful: tuple[str, ...]
    visited: int
    is_complete: bool = False


def try_all_orders(fence: Fence, tokens: Sequence[int], most: int) -> Orders:
    """Look for an order of writes in which the fence accepts a late one. Give up after `most` states."""
    orders: dict[_Resource, tuple[str, ...]] = {_Resource(): ()}
    queue = deque(orders)
    while queue and len(orders) <= min(most, MAX_STATES):
        resource = queue.popleft()
        for pod, token in zip((OLD, NEW), tokens, strict=True):
            _, after = resource.after_write(fence, pod, token)
            if after.is_harmed:
                return Orders((*orders[resource], pod), len(orders))
            if after not in orders:
                orders[after] = (*orders[resource], pod)
                queue.append(after)
    return Orders((), len(orders), is_complete=not queue)


def prove_no_late_write(question: Question) -> Proof | None:
    """Return why no late write is accepted, or None. This does not look into a student's fence."""
    if question.fence == RESOURCE_VERSION:
        return Proof("Each new leader has a higher resourceVersion, so the fence refuses the writes of earlier ones.")
    if question.fence == TRANSITIONS and not question.allowed.deleted_leases:
        return Proof("Each takeover raises leaseTransitions, so the fence refuses the writes of earlier leaders.")
    if question.allowed.delayed_writes:
        return None
    return prove_no_overlap(question)


# Runs


def write_in_the_worst_order(stage: StagedElection, within_s: float, most: int) -> None:
    """Let two pods that both work write in an order that gets a late write through the fence, if there is one."""
    electors = stage.electors
    tokens = [turn.token for turn in (electors[OLD].turn, electors[NEW].turn) if turn]
    if not callable(stage.question.fence):
        most = MAX_STATES  # a user's limit is only about their own fence
    writers = try_all_orders(_as_function(stage.question.fence), tokens, most).harmful
    for pod in writers:
        electors.write(pod)
        stage.wait(max(MOMENT_S, min(within_s / len(writers), 2 * stage.question.settings.retry_period)))


def _delay_writes(stage: StagedElection) -> None:
    electors = stage.electors
    stage.start_leader()
    stage.wait_until_working(OLD)
    electors.write(OLD)
    stage.wait(MOMENT_S)
    electors.cut(OLD, "store")
    for _ in range(stage.question.allowed.delayed_writes):
        electors.write(OLD)
        stage.say(f"{OLD} sends a write, and the network delays it.")
    electors.stop(OLD)
    stage.say(f"{OLD} is asked to shut down.")
    stage.start_successor()
    stage.wait_until_working(NEW)
    electors.write(NEW)
    stage.wait(MOMENT_S)
    electors.mend(OLD)
    stage.wait(MOMENT_S)


DELAYED_WRITE = Attack(
    "The network can delay a write until another pod leads, however long the lease is.", _delay_writes
)


def tell_writes(stage: StagedElection) -> bool:
    """Add the writes to the story, up to the first late one that is accepted. Return whether there is one."""
    fence, guarded = _as_function(stage.question.fence), stage.electors.guarded
    calls = [call for call in stage.electors.network.calls if call.to == "store" and call.answered_us is not None]
    resource = _Resource()
    for call in sorted(calls, key=lambda call: call.answered_us or 0):
        token = guarded.token_of(call.request)
        is_accepted, after = resource.after_write(fence, call.pod, token)
        if guarded.is_rejected(call.outcome):  # the store has the last word
            continue
        sentence = f"The resource {'accepts' if is_accepted else 'refuses'} a write of {call.pod}"
        if stage.question.fence != NONE:
            sentence += f" with token {token}"
        if callable(stage.question.fence):
            sentence += f" (your fence remembered {resource.remembered!r:.40})"
        stage.say(f"{sentence}. This write is late." if after.is_harmed else f"{sentence}.", call.answered_us)
        if after.is_harmed:
            return True
        resource = after
    return False


def _as_function(fence: str | Fence | None) -> Fence:
    if callable(fence):
        return fence
    return _accept_all if fence == NONE else _accept_unless_older


def _accept_all(_remembered: None, _token: int) -> tuple[bool, None]:
    return True, None


def _accept_unless_older(newest: int | None, token: int) -> tuple[bool, int]:
    newest = newest or 0
    return token >= newest, max(token, newest)
