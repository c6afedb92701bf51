"""Choose the key steps of a run: the ends of the episodes on which its outcome depends most."""

from collections.abc import Container, Sequence
from enum import IntEnum
from itertools import pairwise
from typing import NamedTuple

from raft_lab.raft import Noop
from raft_lab.sim import actions, step_notes
from raft_lab.sim.narration.captions.choice import Caption
from raft_lab.sim.narration.key_steps.causes import departs_from_raft, influences, turns_of
from raft_lab.sim.narration.key_steps.episodes import Episode, Kind, at_server, election_of, episodes_of
from raft_lab.sim.narration.key_steps.summaries import caption_for
from raft_lab.sim.shop.promises import PROMISES
from raft_lab.sim.tape import Step

FEWEST = 3  # details are told only while there are fewer key steps than this
USUAL = 6  # the same for minor episodes
MOST = 12
LONGEST_RUN = 2000  # of a longer run, only this many of the last steps are told


class KeyStep(NamedTuple):
    """A step at which the picture stops.

    Attributes:
        after: how many steps of the run have happened by then.
        caption: what has happened since the previous key step, and why.
    """

    after: int
    caption: Caption


class _Weight(IntEnum):
    DETAIL = 0
    MINOR = 1
    MAJOR = 2
    DECISIVE = 3


_ROOM = {_Weight.DETAIL: FEWEST, _Weight.MINOR: USUAL, _Weight.MAJOR: MOST, _Weight.DECISIVE: MOST}


def key_steps(run: Sequence[Step], most: int = MOST) -> list[KeyStep]:
    """Return the key steps of a run, of which the last step is always one.

    If a scene has given captions to some steps, these tell the run up to the last of them.

    Args:
        run: steps that follow each other, without the one at which the run begins.
        most: how many key steps to choose at most, besides the scene's own.
    """
    numbers = {step: number for number, step in enumerate(run, start=1)}
    named = [KeyStep(numbers[step], Caption(*step_notes.captions[step])) for step in run if step in step_notes.captions]
    rest = run[named[-1].after if named else 0 :][-LONGEST_RUN:]
    if not rest:
        return named
    chosen = _chosen_episodes(rest, most)
    if len(chosen) == 1 and most >= FEWEST and not named:
        chosen += _beginning_of(chosen[0])
    chosen.sort(key=lambda episode: numbers[episode.last])
    *earlier, final = chosen
    stops = [(numbers[episode.last], episode) for episode in earlier] + [(len(run), final)]
    return named + [KeyStep(after, caption_for(episode, run[:after][-LONGEST_RUN:])) for after, episode in stops]


def has_a_story(run: Sequence[Step]) -> bool:
    """Return whether more happens in a run than one or two things, which its last picture shows anyway."""
    episodes = episodes_of(run[-LONGEST_RUN:])
    news = _told_once([episode for episode in episodes if episode.kind is not Kind.DETAIL and not _is_routine(episode)])
    return len(news) > 2 or any(step in step_notes.captions for step in run)


def _chosen_episodes(run: Sequence[Step], most: int) -> list[Episode]:
    """Return the last episode, and the weightiest of the others. Of two with the same weight, the later one wins."""
    episodes = _candidates(run)
    causes = influences(run)
    weighed = [(_weight(episode, following, causes), episode) for episode, following in pairwise(episodes)]
    chosen = [episodes[-1]]
    for weight, episode in sorted(weighed, key=lambda pair: (pair[0], pair[1].last.id), reverse=True):
        if len(chosen) < min(most, _ROOM[weight]) and not _changes_nothing(episode):
            chosen.append(episode)
    return chosen


def _candidates(run: Sequence[Step]) -> list[Episode]:
    """Return the episodes that have some news. If the run ends with routine, the last of them says how things stand."""
    everything = episodes_of(run, turns_of(run)) or [Episode(Kind.DETAIL, None, [run[-1]])]
    # No-ops are nothing to a customer, but Raft's own promises are about them, too.
    is_about_entries = any(violation.invariant not in PROMISES for violation in run[-1].violations)
    episodes = [episode for episode in everything if episode.is_turn or is_about_entries or not _is_routine(episode)]
    while len(episodes) > 1 and episodes[-1].last is not run[-1] and _changes_nothing(episodes[-1]):
        episodes.pop()
    return _told_once(episodes) or everything[-1:]


def _changes_nothing(episode: Episode) -> bool:
    """Return whether the caption before an episode is still true after it."""
    step = at_server(episode.last)
    return episode.kind is Kind.DETAIL and not episode.is_turn and not (step and step.diff.steps_down)


def _told_once(episodes: list[Episode]) -> list[Episode]:
    """Leave out each episode that the next one tells again. A detail between them makes no difference."""
    events = [episode for episode in episodes if episode.kind is not Kind.DETAIL or episode.is_turn]
    repeated = {episode.last for episode, following in pairwise(events) if _is_told_again(episode, following)}
    return [episode for episode in episodes if episode.last not in repeated]


def _weight(episode: Episode, following: Episode, causes: Container[Step]) -> _Weight:
    """Return how much the outcome depends on an episode."""
    if episode.is_turn:
        return _Weight.DECISIVE
    if episode.kind in (Kind.OUTAGE, Kind.CHANGE, Kind.ERASURE, Kind.COMMIT, Kind.ANSWER):
        return _Weight.MAJOR  # a fault acts through what no longer happens, and a promise binds without any message
    last = at_server(episode.last)
    if episode.kind is Kind.DETAIL or last is None:
        acts_next = last is not None and following.steps[0].action == actions.Timeout(last.name)
        return _Weight.MAJOR if acts_next else _Weight.DETAIL  # a leader must step down before it can be a candidate
    is_lost_election = episode.kind is Kind.ELECTION and not last.new.is_leader
    is_answered_at_once = episode.kind is Kind.REQUEST and following.kind is Kind.ANSWER
    is_cause = any(step in causes for step in episode.steps)
    if is_lost_election and len(episode.steps) == 1 and not following.is_turn:
        return _Weight.DETAIL
    if is_lost_election or is_answered_at_once:
        return _Weight.MINOR if is_cause else _Weight.DETAIL
    return _Weight.MAJOR if is_cause else _Weight.MINOR


def _is_told_again(episode: Episode, following: Episode) -> bool:
    """Return whether the next caption says the same: a commit names the copies, and a candidate its rivals."""
    this, next_one = at_server(episode.last), at_server(following.last)
    if this is None or next_one is None or episode.is_turn:
        return False
    if episode.kind is following.kind is Kind.ELECTION:
        if next_one.new.is_leader:
            return election_of(this) == election_of(next_one)
        is_same_term = this.new.current_term == next_one.new.current_term
        return is_same_term and not this.new.is_leader and not following.is_turn
    is_from_that_leader = this.message is not None and this.message.src == next_one.name
    is_commit = following.kind in (Kind.COMMIT, Kind.ANSWER) and bool(next_one.diff.committed)
    return episode.kind is Kind.COPYING and is_from_that_leader and is_commit and not departs_from_raft(following.last)


def _is_routine(episode: Episode) -> bool:
    """Return whether an episode copies or commits only no-ops, or entries that were committed before."""
    step = at_server(episode.last)
    if step is None or episode.kind not in (Kind.COPYING, Kind.COMMIT):
        return False
    log = step.new.log
    settled = max(log.common_with(step.before.ghosts.committed), log.first_index - 1)
    end = min(step.new.commit_index, log.last_index) if episode.kind is Kind.COMMIT else log.last_index
    return all(isinstance(log.entry(index).value, Noop) for index in range(settled + 1, end + 1))


def _beginning_of(episode: Episode) -> list[Episode]:
    """Return the first two steps of an election as episodes: the timeout, and a voter's decision."""
    first_steps = episode.steps[:-1][:2] if episode.kind is Kind.ELECTION else []
    return [Episode(Kind.DETAIL, None, [step]) for step in first_steps]
