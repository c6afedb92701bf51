"""Play the runs on a page, and find the first stage that has a mistake.

All written stages run together, so a right page needs one pass. Only after a mistake do the stages before it run again,
with the engine in place of the others.
"""

from collections.abc import Sequence
from typing import NamedTuple

from raft_lab.course.capstone.page_answer import PageAnswer
from raft_lab.course.capstone.stages import CANDIDATE, CRASH, FOLLOWER, LEADER, VOTER
from raft_lab.course.capstone.stories import Story
from raft_lab.course.capstone.trial import Broken, Trial
from raft_lab.raft.messages import AppendEntries, AppendEntriesReply, Message, RequestVote, RequestVoteReply
from raft_lab.sim.actions import Crash, Heartbeat, Propose, Restart, Timeout

_STAGE_OF: dict[type, int] = {
    RequestVote: VOTER,
    AppendEntries: FOLLOWER,
    Propose: LEADER,
    Heartbeat: LEADER,
    AppendEntriesReply: LEADER,
    Timeout: CANDIDATE,
    RequestVoteReply: CANDIDATE,
    Crash: CRASH,
    Restart: CRASH,
}


class Finding(NamedTuple):
    """A mistake, and how it was found.

    Attributes:
        broken: the mistake and its run.
        story: the story of that run.
        playing: how many of the student's stages ran in it. The engine played the others.
    """

    broken: Broken
    story: Story
    playing: int

    @property
    def stage(self) -> int:
        """The stage whose handler took the wrong step. If the engine played that one, the last of the student's."""
        wrong = self.broken.steps[-1]
        if self.broken.mistake.name == "term_not_adopted" and wrong.new.current_term == wrong.old.current_term:
            return VOTER  # this is the duty of on_any_message
        stage = next(stage for kind, stage in _STAGE_OF.items() if isinstance(wrong.message or wrong.action, kind))
        return min(stage, self.playing)


class Search:
    """The runs of one check.

    Args:
        page: the student's page.
        stories: the runs for all of its stages.
        for_followers: further runs, in which the engine leads.

    Attributes:
        runs: how many runs were played.
    """

    def __init__(self, page: PageAnswer, stories: Sequence[Story], for_followers: Sequence[Story]) -> None:
        self.runs = 0
        self._page = page
        self._stories = stories
        self._for_followers = for_followers
        self._starts: dict[tuple[int, int, int], Trial] = {}

    @property
    def different_steps(self) -> int:
        """How many different steps were judged."""
        return sum(start.different_steps for start in self._starts.values())

    def start_of(self, story: Story, playing: int) -> Trial:
        """Return a new cluster for a story, in which this many of the student's stages run."""
        key = (playing, story.entries_per_message, story.size)
        if key not in self._starts:
            self._starts[key] = Trial(self._page.server(playing, story.entries_per_message), story.size)
        return self._starts[key].fork()

    def first_mistake(self, written: int) -> Finding | None:
        """Return a mistake in the earliest stage that has one, or None."""
        earliest = None
        playing = written
        while playing and (finding := self._any_mistake(playing, written)):
            earliest = finding
            playing = finding.stage - 1
        return earliest

    def _any_mistake(self, playing: int, written: int) -> Finding | None:
        runs = [(story, playing) for story in self._stories if story.first_stage <= playing]
        if playing >= FOLLOWER:
            runs += [(story, FOLLOWER) for story in self._for_followers]
        for story, stages in dict.fromkeys(runs):
            finding = self._play(story, stages)
            if finding and not self._is_due_to_the_engine(finding, written):
                return finding
        return None

    def _is_due_to_the_engine(self, finding: Finding, written: int) -> bool:
        """Return whether the page may only have failed because the engine does not set the page's own fields."""
        if finding.playing == written:
            return False
        run = self.start_of(finding.story, written)
        try:
            finding.story.play(run)
        except Broken:
            return False
        return not finding.broken.mistake.kind.is_unsafe or any(map(_says_more, run.sent))

    def _play(self, story: Story, playing: int) -> Finding | None:
        self.runs += 1
        try:
            story.play(self.start_of(story, playing))
        except Broken as broken:
            return Finding(broken, story, playing)
        return None


def _says_more(message: Message) -> bool:
    """Return whether a request has fields of the page's own, other than the names of its sender and receiver."""
    own_fields = getattr(message, "extra", ()) if isinstance(message, RequestVote | AppendEntries) else ()
    return any(value not in (message.src, message.dst) for _, value in own_fields)
