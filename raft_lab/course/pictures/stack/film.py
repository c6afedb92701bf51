"""Record a run as the frames of a story, and show that story."""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import asdict

from raft_lab.course.pictures.stack.etcd import EtcdLayer
from raft_lab.course.pictures.stack.frames import News, Programs
from raft_lab.course.pictures.stack.key_steps import key_steps
from raft_lab.sim import Cluster, Step
from raft_lab.view.lab.encoding.caption import caption_in_lab
from raft_lab.view.payload import Json
from raft_lab.view.widget import Picture


class Film:
    """The frames of a story, and the reader's moves, each of which plays some of them.

    A move ends in a key step, whose caption sums it up. The frames' own captions appear only in single steps.

    Clients and pods are running programs, which have only their present state. So after a move, the film takes the
    cluster back, and goes through the move's steps one by one.

    Args:
        cluster: three servers of etcd. Their entries so far are not shown one by one.
        programs: the upper layer.
        note: a quiet line above each caption, such as a rule that is turned off.

    Attributes:
        etcd: the lower layer.
        frames: what is shown, as `StackFrame`s.
        moves: the moves so far, as `StackMove`s.
    """

    def __init__(self, cluster: Cluster, programs: Programs, note: str = "") -> None:
        self.cluster = cluster
        self.etcd = EtcdLayer(programs, cluster.now)
        self.frames: list[Json] = []
        self.moves: list[Json] = []
        self._programs = programs
        self._note = note
        self._latest = cluster.now
        self._cards, _ = programs.look()
        self._news = News("")
        self._news_of_move: dict[int, News] = {}  # by the numbers of their frames
        self._summary: News | None = None

    def open(self, headline: str, reason: str) -> None:
        """Begin the story at the cluster's present step, with this caption."""
        self._record_new_steps()
        self._news = News(headline, reason)
        self.frames = [self._frame()]

    @contextmanager
    def move(self, text: str, label: str, watch: str) -> Iterator[None]:
        """Make a move of all that happens in a `with` block. `tours.Move` explains the arguments.

        Unless the block calls `sum_up`, the film chooses the key steps. If it needs several, "Next" leads on.
        """
        self._summary = None
        self._news_of_move = {}
        yield
        first_step = next(iter(self._new_steps()), self.cluster.now)
        self._record_new_steps()
        if self._news_of_move:  # show the quiet changes after the last news, too
            self._keep(self._news)
        else:  # say what a lab would say
            caption = caption_in_lab(first_step, first_step.sentence)
            self._keep(News(caption.headline, caption.reason))
        for end, news in self._key_steps().items():
            summary = {"headline": news.headline, "reason": news.reason}
            self.moves.append({"text": text, "label": label, "watch": watch, "end": end, "summary": summary})
            text, label = "More happens before the next action.", "Next"

    def sum_up(self, headline: str, reason: str) -> None:
        """Give the present move its caption: what has come of it, and each cause of that."""
        self._summary = News(headline, reason)

    def _key_steps(self) -> dict[int, News]:
        if self._summary:
            return {len(self.frames) - 1: self._summary}
        return key_steps(self._news_of_move)

    def cut_to(self, other: "Film", text: str, label: str) -> None:
        """End with another film. A move with this text and label leads to its first frame."""
        start = len(self.frames)
        self.moves.append({"text": text, "label": label, "watch": text, "end": start})
        self.moves += [{**move, "end": start + move["end"]} for move in other.moves]
        self.frames += other.frames

    def _new_steps(self) -> list[Step]:
        path = self.cluster.now.path()
        return path[path.index(self._latest) + 1 :]

    def _record_new_steps(self) -> None:
        for step in self._new_steps():
            self.cluster.goto(step)
            # A commit and its answer can share a step. They get a frame each, so that the cause comes first.
            self._keep(self.etcd.follow(step))
            self._look_at_programs()
        self._look_at_programs()  # printing a ticket is no step of the cluster
        self._latest = self.cluster.now

    def _look_at_programs(self) -> None:
        self._cards, news = self._programs.look()
        self._keep(news)

    def _keep(self, news: News | None) -> None:
        """Add a frame if there is news. Within a move, it replaces a frame with the same caption."""
        if news is None:
            return
        if news == self._news and self._news_of_move:
            self.frames.pop()
        self._news = news
        self._news_of_move[len(self.frames)] = news
        self.frames.append(self._frame())

    def _frame(self) -> Json:
        cards = [asdict(card) for card in self._cards]
        caption = {"headline": self._news.headline, "reason": self._news.reason}
        return {**caption, **asdict(self.etcd.logs()), "cards": cards, "note": self._note}


def stack_picture(film: Film, task: str, ending: str, *, has_api: bool = False, unfolds: bool = True) -> Picture:
    """Return the widget that plays a film. Its attribute `cluster` has the run, up to any cut.

    Args:
        film: a film with at least one move.
        task: what the reader is trying to do.
        ending: what the bar says after the last move.
        has_api: whether the API server is between the programs and etcd.
        unfolds: whether the lower layers stay hidden until something happens there.
    """
    changes = (number for number, frame in enumerate(film.frames) if frame["servers"] != film.frames[0]["servers"])
    story = {"task": task, "ending": ending, "has_api": has_api, "logs_from": next(changes, 0) if unfolds else 0}
    text = " ".join([f"{task}.", film.frames[0]["headline"], film.frames[0]["reason"]])
    data = {**story, "frames": film.frames, "moves": film.moves}
    return Picture("course/pictures/static/stack/stack.js", data, text, cluster=film.cluster)
