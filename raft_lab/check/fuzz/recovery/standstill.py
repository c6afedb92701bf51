"""Make a run without progress readable: few servers, few actions, and an end at which the cluster is visibly stuck."""

from dataclasses import replace
from typing import cast

from raft_lab.base.values import is_same
from raft_lab.base.words import counted, names
from raft_lab.check.compare.departures import differing_steps
from raft_lab.check.compare.wording import log_in_words, role_in_words
from raft_lab.check.counterexample import AFTER_THE_RUN, Counterexample, has_users_code
from raft_lab.check.fuzz.generation.random_run import RandomRun
from raft_lab.check.fuzz.generation.relatives import has_own_quorums
from raft_lab.check.fuzz.mixes import Mix
from raft_lab.check.fuzz.recovery.continuation import continue_aside
from raft_lab.check.fuzz.recovery.liveness import recover, servers_that_owe_progress
from raft_lab.check.fuzz.shrink import Shrinker, replay
from raft_lab.check.fuzz.stepper import Stepper
from raft_lab.raft import Server, State
from raft_lab.sim import Action, Step, World, actions as act
from raft_lab.sim.tape import ViolationKind

REPLAYS = 600  # how many candidates to try
PATIENCE = 300  # how many steps a candidate gets to make progress. The result is checked with the full number.
MAX_SETTLING_ACTIONS = 20  # how many actions may be added, to show how the servers get stuck
MAX_ACTIONS_TO_A_MISTAKE = 60  # how many may be added instead, to show a step that differs from Raft
_FEW_LEADERS = 3  # if more are elected during the wait, the report says so
SHORT_RUNS = 80  # how many runs of three servers to try. About one in ten reaches a deadlock of pre-votes.
SHORT_ACTIONS = 150
CONTINUATION_GAP = 15

_THREE_SERVERS = Mix(
    "three servers",
    weights={"isolate": 0.6, "lose": 3.0, "drop": 2.0, "timeout": 2.5, "heartbeat": 0.5, "read": 0, "duplicate": 0},
    sizes=(3,),
)


def explain_standstill(found: Counterexample, server: type[Server], only_harm: bool = False) -> Counterexample:
    """Return a small run that misses the same goal, with the stuck state as its `ending`.

    Args:
        found: a run after which there is no progress.
        server: the class as the user gave it, without the optional rules that this run has added.
        only_harm: whether the run may break inner rules on its way.
    """
    run = _smaller(found if only_harm else _with_three_servers(found, server), server, only_harm)
    stepper = _after(run, only_harm)
    world, healthy = stepper.world, servers_that_owe_progress(stepper)
    waiting = recover(stepper, run.violation.invariant).actions
    settling = _until_settled(run, waiting, healthy)
    if not run.actions or len(settling) > MAX_SETTLING_ACTIONS:
        settling = []
    for added in filter(None, (_until_it_differs(run, waiting, settling), settling)):
        if longer := replay(run, run.start, (*run.actions, *added), only_harm=only_harm):
            run = replace(longer, minimal=False)
            break
    if only_harm:
        problem = run.violation.reason.partition(AFTER_THE_RUN)[2]
        return replace(run, ending=f"{_outline_in_words(world, stepper.world, healthy)}\nAnd {problem}")
    return replace(run, ending=_describe(stepper.world, healthy, waiting))


def _with_three_servers(found: Counterexample, server: type[Server]) -> Counterexample:
    """Return a short run of three servers that gets stuck in the same way, or else `found`.

    Shrinking seldom removes servers from such a run, because that changes the majorities.
    """
    if len(found.start.servers) <= 3 or has_own_quorums(server):
        return found
    classes = (server, _class_of(found))
    for seed in range(SHORT_RUNS):
        if run := _run_until_wrong(RandomRun(seed, classes[seed % 2], _THREE_SERVERS)):
            return run if _symptom(run) == _symptom(found) else found
    return found


def _run_until_wrong(run: RandomRun) -> Counterexample | None:
    """Make a short run, and try a continuation after every few actions. Return the first thing that goes wrong."""
    actions = []
    while run.number < SHORT_ACTIONS:
        actions.append(run.next_action())
        done, broken = run.stepper.check(actions[-1])
        if done is None or broken:
            return Counterexample(run.start, tuple(actions), broken[0], shortest=False)
        run.note_answers(done)
        if run.number % CONTINUATION_GAP == 0:
            rest, violation = continue_aside(run, loses_messages=True)
            if violation is not None:
                return Counterexample(run.start, (*actions, *rest), violation, shortest=False)
    return None


def _symptom(run: Counterexample) -> tuple[str, ViolationKind | None]:
    """Return the missed goal, and where the servers are stuck."""
    return run.violation.invariant, run.violation.kind


def _smaller(found: Counterexample, server: type[Server], only_harm: bool) -> Counterexample:
    """Shrink the run with little patience. If that has mistaken a slow cluster for a stuck one, take more."""
    shrinker = Shrinker(
        found, REPLAYS // 2 if only_harm else REPLAYS, ignores_others=False, patience=PATIENCE, only_harm=only_harm
    )
    shrinker.leave_out_rules(server)
    small = shrinker.shrink()
    if checked := replay(small, small.start, small.actions, only_harm=only_harm):
        return checked
    return Shrinker(found, REPLAYS // 6, ignores_others=False, only_harm=only_harm).shrink()


def _class_of(run: Counterexample) -> type[Server]:
    return cast("type[Server]", run.start.behaviour)


def _after(run: Counterexample, only_harm: bool = False) -> Stepper:
    stepper = Stepper(run.start, run.timing, only_harm=only_harm)
    for action in run.actions:
        stepper.perform(action)
    return stepper


def _until_settled(run: Counterexample, waiting: list[Action], healthy: frozenset[str]) -> list[Action]:
    """Return what the healthy servers do in `waiting`, up to the last change of a term, a role or a log."""
    stepper = _after(run)
    actions: list[Action] = []
    needed = 0
    for action in waiting[:PATIENCE]:
        before = stepper.world
        done = stepper.perform(action)
        has_effect = bool(done.sent) or not is_same(done.world.servers, before.servers)
        if (action.actor in healthy and has_effect) or isinstance(action, act.Stall):
            actions.append(action)
        if any(_outline(before.servers[name]) != _outline(stepper.world.servers[name]) for name in healthy):
            needed = len(actions)
    return actions[:needed]


def _until_it_differs(run: Counterexample, waiting: list[Action], settling: list[Action]) -> list[Action]:
    """Return what leads to the first step of the wait in which a user's class differs from Raft in a new way.

    A class may go wrong only after the last fault. Return nothing if the run already shows this, with its `settling`.
    """
    if not has_users_code(run.start.behaviour):
        return []
    shown = replace(run, actions=(*run.actions, *settling)).cluster().history
    known = {_event_in(step) for step, _ in differing_steps(shown)}
    later = replace(run, actions=(*run.actions, *waiting[:PATIENCE])).cluster().history[len(run.actions) + 1 :]
    wrong = next((step for step, _ in differing_steps(later) if _event_in(step) not in known), None)
    if wrong is None:
        return []
    needed: list[Action] = []
    for step in reversed(later[: later.index(wrong) + 1]):
        has_effect = step.parent is not None and not is_same(step.world.servers, step.parent.world.servers)
        is_cause = any(act.Deliver(message) in needed for message in step.transition.sent)
        if step.action and (step is wrong or has_effect or is_cause or isinstance(step.action, act.Stall)):
            needed.insert(0, step.action)
    return needed if len(needed) <= MAX_ACTIONS_TO_A_MISTAKE else []


def _event_in(step: Step) -> type:
    return type(step.action.message if isinstance(step.action, act.Deliver) else step.action)


def _outline(state: State) -> tuple[object, ...]:
    return state.current_term, type(state.role), state.log.last_index, state.commit_index


def _outline_in_words(before: World, after: World, healthy: frozenset[str]) -> str:
    """Describe the healthy servers after the long wait, in a few words each."""
    leaders = len(after.ghosts.leader_of) - len(before.ghosts.leader_of)
    turnover = f", but {leaders:,} leaders come and go" if leaders > _FEW_LEADERS else ""
    lines = [f"Then no more faults happen{turnover}. Much later:"]
    running = set(after.servers) - after.crashed
    in_touch = {name for name in running if any((name, other) not in after.cuts for other in healthy)}
    if in_touch - healthy:
        lines.insert(0, f"The links stay cut, but {names(sorted(healthy))} reach each other, and are a majority.")
    for name in sorted(healthy | in_touch):
        state = after.servers[name]
        entries = f"{counted(state.log.last_index, 'entry', 'entries')}, {state.commit_index} committed"
        lines.append(f"  {name} is a {after.role(name)} in term {state.current_term}, with {entries}.")
    return "\n".join(lines)


def _describe(world: World, healthy: frozenset[str], waiting: list[Action]) -> str:
    """Describe the healthy servers after the long wait, and what they still send to each other."""
    lines = [f"Then no more faults happen. After {len(waiting):,} more steps:"]
    for name in sorted(healthy):
        state = world.servers[name]
        role = role_in_words(state.role, state.current_term)
        log = f"Its log has {log_in_words(state.log)}, and its commit_index is {state.commit_index}."
        line = f"  {name} is {role}. {log}"
        lines.append(f"{line} {_still_sends(name, healthy, waiting)}" if len(healthy) > 1 else line)
    return "\n".join(lines)


def _still_sends(sender: str, healthy: frozenset[str], waiting: list[Action]) -> str:
    """Say which messages of this server have reached healthy servers in the second half of the wait."""
    receivers: dict[str, set[str]] = {}
    for action in waiting[len(waiting) // 2 :]:
        if isinstance(action, act.Deliver) and action.message.src == sender and action.actor in healthy:
            receivers.setdefault(type(action.message).__name__, set()).add(action.actor)
    if not receivers:
        return "It sends nothing to the other connected servers."
    kinds = [f"{kind} to {names(sorted(receivers[kind]))}" for kind in sorted(receivers)]
    return f"It keeps sending {'; '.join(kinds)}."
