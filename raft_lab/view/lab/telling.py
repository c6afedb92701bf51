"""Key steps for the browser: those of a run that the lab plays, and those that explain how its situation came about."""

from collections.abc import Sequence
from itertools import chain

from raft_lab.base.errors import RaftLabError
from raft_lab.base.words import counted
from raft_lab.sim import Step, step_notes
from raft_lab.sim.cluster.base_cluster import BaseCluster
from raft_lab.sim.narration.captions.choice import Caption, caption_of
from raft_lab.sim.narration.captions.conditions import condition
from raft_lab.sim.narration.key_steps.choice import LONGEST_RUN, KeyStep, has_a_story, key_steps
from raft_lab.sim.narration.key_steps.summaries import opening_caption
from raft_lab.sim.narration.machine_words import words_of
from raft_lab.sim.traits import ServerTraits
from raft_lab.view.lab.client_requests.client_record import record_of
from raft_lab.view.lab.client_requests.disasters import Gravity
from raft_lab.view.lab.encoding.frames import Recording
from raft_lab.view.payload import Json


def told(run: Sequence[Step]) -> list[Json]:
    """Return the key steps of a run, given without the step at which it begins."""
    return [_encoded(key_step) for key_step in key_steps(run)]


def told_as_a_move(move: Sequence[Step]) -> list[Json]:
    """Return the key steps of a move. Its author has already divided the story, so its end is enough.

    If it leads to something that lasts, such as two leaders and only one ticket, the caption says that.
    """
    steps = key_steps(move, most=1)
    if steps and move[-1] not in step_notes.captions:
        world = move[-1].world
        if lasting := condition(world, None, words_of(world.behaviour)):
            steps[-1] = KeyStep(len(move), caption_of(lasting))
    return [_encoded(key_step) for key_step in steps]


def _encoded(key_step: KeyStep) -> Json:
    return {"after": key_step.after, **key_step.caption._asdict()}


def background(cluster: BaseCluster, *, has_task: bool) -> Json:
    """Return the option "story", "past" or "prologue", if the lab has something to explain.

    The run of a clause is told by the moments of its strip.

    A run that a search has found, or that has broken a promise, is explained by its own steps. So is the situation of a
    task, unless its scene was set up on another tape. That run then goes to the browser as a prologue.
    """
    if cluster.driver is not None or ServerTraits(cluster.world.behaviour).is_read_from_logs:
        return {}
    if not has_task and (story := _story(cluster)):
        return {"story": story}
    if ending := step_notes.endings.get(cluster.tape.start):
        return {"past": _past(cluster.tape[ending])}
    if (deleted := cluster.tape.start.deleted_before) and deleted.violations:
        return {}  # the remaining steps are not the cause
    if cluster.violations and cluster.now.parent:
        return {"past": _past(cluster.now, climax=_step_of_disaster(cluster.now))}
    if not has_task:
        return {}
    if prologue := _with_prologues(cluster.now):
        tape = Recording(prologue).whole(title="")
        return {"prologue": {"at": cluster.now.id, "tape": tape, "past": _past(prologue.now)}}
    return {"past": _past(cluster.now)} if has_a_story(cluster.now.path()[1:]) else {}


def _story(cluster: BaseCluster) -> Json:
    """Return the moments of a clause's run, unless the cluster has none, or has gone another way."""
    moments = [cluster.tape[number] for number in step_notes.stories.get(cluster.tape.start, ())]
    if not moments or cluster.now not in moments[-1].path():
        return {}
    captions = {step.id: Caption(*step_notes.captions[step]) for step in moments}
    stops = [{"step": number, **caption._asdict()} for number, caption in captions.items()]
    return {"stops": stops, "inner_alarms": _inner_alarms(moments[-1])}


def _inner_alarms(last: Step) -> list[str]:
    """Return the stamps of a run's disasters, apart from the customer's harm with which it ends."""
    stamps = {disaster.stamp for step in last.path() if (disaster := record_of(step).disaster)}
    ending = record_of(last).disaster
    if ending and ending.gravity >= Gravity.WRONG_ANSWER:
        stamps.remove(ending.stamp)
    return sorted(stamps)


def _past(last: Step, climax: Step | None = None) -> Json:
    """Tell the run up to its climax, which is its last step by default. One more key step covers all the rest."""
    first, *run = (climax or last).path()[-LONGEST_RUN:]
    steps = [KeyStep(0, opening_caption(first)), *key_steps(run)]
    if later := len(last.path()) - len((climax or last).path()):
        rest = Caption(f"The run goes on for {counted(later, 'step')}.", "The promise was broken before that.")
        steps.append(KeyStep(len(run) + later, rest))
    return {"from": first.id, "to": last.id, "key_steps": [_encoded(key_step) for key_step in steps]}


def _step_of_disaster(step: Step) -> Step:
    """Return the step that brought the disaster which this one shows."""
    disaster = record_of(step).disaster
    while disaster and step.parent and record_of(step.parent).disaster is disaster:
        step = step.parent
    return step


def _with_prologues(last: Step) -> BaseCluster | None:
    """Return a cluster that has repeated how a scene was set up, and its steps so far; or None if that adds nothing."""
    parts = [last.path()]
    while parts[0][0] in step_notes.prologues:
        parts.insert(0, step_notes.prologues[parts[0][0]].path())
    while parts and not has_a_story(parts[0][1:]):
        del parts[0]
    if len(parts) < 2:
        return None
    start = parts[0][0]
    whole = BaseCluster.resume(start.world, start.schedule)
    try:
        for step in chain.from_iterable(parts):
            if step.action is not None:
                step_notes.copy_caption(step, whole.perform(step.action))
    except RaftLabError:  # the scene has changed its world by hand, so the runs do not join
        return None
    return whole
