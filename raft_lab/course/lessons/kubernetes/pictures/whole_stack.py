"""The course's last scene: the reader follows a ticket through their own layers, and attacks them.

The kernel makes each move in an `OwnShop`, and sends a frame for each piece of news. The browser plays those frames.
"""

from collections.abc import Sequence
from dataclasses import asdict
from typing import Any

import traitlets

from raft_lab.base.errors import RaftLabError
from raft_lab.base.words import counted, names
from raft_lab.course.folders import folder_of
from raft_lab.course.lessons.kubernetes.challenge.own_elector import Ticket
from raft_lab.course.lessons.kubernetes.pictures.own_shop import OwnShop, Slot
from raft_lab.course.own_raft.excerpts import count_lines, sections_as_html
from raft_lab.course.own_raft.milestones import SEED
from raft_lab.course.own_raft.sections import BY_TASK, HANDLERS, SECTIONS, Section
from raft_lab.course.own_raft.stack import Stack
from raft_lab.course.pictures.stack.frames import News
from raft_lab.guard.printing import silence
from raft_lab.sim.switches.switching import without
from raft_lab.view.assets import Script
from raft_lab.view.payload import Json, error_text
from raft_lab.view.request_numbers import RequestNumbers
from raft_lab.view.widget import Widget

_FUNCTIONS = {"printer": ("may-write",), "pods": ("elector", "may-take-over"), "store": ("revisions",)}
_VERBS = {"running": ("crash", "pause"), "paused": ("crash", "resume"), "crashed": ("restart",), "exited": ("restart",)}
_COPIES = ("No server has", "Only one server has", "Two servers have", "All three servers have")
_MOST_FRAMES = 6  # of one move
_NAMED_METHODS = 2  # beside a layer; more are only counted
_MOST_CAUSES = 2  # in one caption


class WholeStack(Widget):
    """Four layers of the student's code, from the printer's fence down to Raft's logs.

    Args:
        stack: the student's answers.

    Attributes:
        shop: the present run.
        seen: what the browser shows, as a `WholeStackState`.
    """

    _esm = Script("course/lessons/kubernetes/static/whole_stack/whole_stack.js")
    seen: Any = traitlets.Dict().tag(sync=True)

    def __init__(self, stack: Stack) -> None:
        super().__init__()
        self._stack = stack
        self._position: int | None = None
        self._numbers = RequestNumbers()
        self.on_msg(self._receive)
        self.perform("tour")

    def perform(self, request: str) -> None:
        """Do what a button asks for, and show it.

        Args:
            request: "tour", "attack" or "unrestricted" to start again, "next" for the next step of that way, or a move:
                "wait", "sell", or one that a pod or a server offers, such as "crash S1".
        """
        self._frames: list[tuple[News, Json]] = []
        refusal = ""
        try:
            with silence():
                self._perform(request)
        except RaftLabError as error:
            refusal = error_text(error)
            if not hasattr(self, "shop"):  # there is nothing to show yet
                raise
        frames = self._frames
        summary = _summary([news for news, _ in frames] or [News("Nothing new happens.")])
        shown = [frame for news, frame in frames[:-1] if news.recap or len(frames) <= _MOST_FRAMES][-_MOST_FRAMES:]
        self.seen = {
            "frames": [*shown, self._frame(summary)],
            "layers": self._layers,
            "tag": self._way["tag"],
            "steps": [{"text": text, "label": label} for text, label, _ in self._way["steps"]],
            "ending": self._way["ending"],
            "position": self._position,
            "way": self._way_name,
            "refusal": refusal,
        }

    def _perform(self, request: str) -> None:
        if request in ("tour", "attack", "unrestricted"):
            self._begin(request)
        elif request != "next":
            self._move(request)
            self._position = None  # the next instruction may no longer be true
        elif self._position is not None and self._position < len(self._way["steps"]):
            position, self._position = self._position, None
            for move in self._way["steps"][position][2]:
                self._move(move)
            self._position = position + 1

    def _begin(self, way: str) -> None:
        if way == "unrestricted":  # the student's own lines would decide this rule
            server = without(self._stack.etcd(borrowed=[BY_TASK["up-to-date"]]), "election restriction")
        else:
            server = self._stack.etcd()
        self.shop = OwnShop(self._stack, server, SEED)
        self._layers = _layers_of(self._stack, server)
        self.shop.tell = self._keep
        self._way_name = way
        self._way = folder_of("07").read("whole_stack.toml")["tour" if way == "tour" else "attack"]
        self._position = 0
        total = sum(layer["lines"] for layer in self._layers.values())
        if way == "unrestricted":
            reason = "They borrow our log_is_up_to_date, without its rule. All other code is the same as before."
            self._keep(News("Now the voters do not compare logs.", reason))
        elif self._stack.trials:
            reason = "It runs in place of the one in my_raft.py, until you restart the kernel."
            self._keep(News("Your log_is_up_to_date has failed its check.", reason))
        elif total:
            self._keep(News(f"You wrote {counted(total, 'line')} of this shop.", "It runs your file my_raft.py."))
        else:
            self._keep(News("Our code runs this shop so far.", "Each task that you pass replaces a part of it."))

    def _move(self, move: str) -> None:
        shop = self.shop
        verb, _, name = move.partition(" ")
        roles = {"worker": shop.workers(), "paused": [slot for slot in shop.slots if slot.state == "paused"]}
        name = next((slot.name for slot in roles.get(name, ())), name)
        if move in ("wait", "sell"):
            getattr(shop, move)()
        elif verb not in self._verbs().get(name, ()):
            raise RaftLabError(f"“{move}” is not possible now.")
        elif verb == "timeout":
            shop.timeout(name)
        else:
            shop.disturb(verb, name)

    def _verbs(self) -> dict[str, tuple[str, ...]]:
        """Return what the reader can do to each pod and server."""
        world = self.shop.cluster.world
        verbs = {slot.name: _VERBS.get(slot.state, ()) for slot in self.shop.slots}
        for name, server in world.servers.items():
            if name in world.crashed:
                verbs[name] = _VERBS["crashed"]
            elif name in world.paused:
                verbs[name] = _VERBS["paused"]
            else:
                verbs[name] = _VERBS["running"] if server.is_leader else (*_VERBS["running"], "timeout")
        return verbs

    def _receive(self, _widget: object, message: object, _buffers: object) -> None:
        request = self._numbers.read(message)
        if request.get("do") == "press":
            self.perform(str(request.get("button")))
        self.send(self._numbers.stamped({"type": "done"}))

    # Frames

    def _keep(self, news: News) -> None:
        if not self._frames or self._frames[-1][0] != news:
            self._frames.append((news, self._frame(news)))

    def _frame(self, news: News) -> Json:
        shop = self.shop
        return {
            "headline": news.headline,
            "reason": news.reason,
            "time_s": shop.time_s(),
            "tickets": [self._encode_ticket(ticket) for ticket in shop.tickets],
            "sold_twice": shop.sold_twice(),
            "pods": [self._encode_pod(slot) for slot in shop.slots],
            "verbs": self._verbs(),
            **asdict(shop.etcd.logs()),
        }

    def _encode_pod(self, slot: Slot) -> Json:
        state, says = ("new", "not started yet") if slot.state == "new" else ("down", f"✕ {slot.state}")
        if self.shop.works(slot) and slot.period and slot.next_ticket:
            left_s = slot.period.end_s - self.shop.time_s()
            state, says = "works", f"token {slot.next_ticket.token}, deadline in {left_s:.0f}\N{NO-BREAK SPACE}s"
        elif slot.state == "paused":
            state, says = "paused", f"token {slot.held.token}, {slot.held.customer}’s ticket" if slot.held else "z z z"
        elif slot.state == "running":
            state, says = "waits", "on standby"
        return {"name": slot.name, "state": state, "says": says}

    def _encode_ticket(self, ticket: Ticket) -> Json:
        index, term = ticket.entry
        logs = [state.log for state in self.shop.cluster.world.servers.values()]
        copies = sum(index <= log.last_index and log.term(index) == term for log in logs)
        verb = "refused" if ticket.is_refused else "accepted"
        trail = {
            "printer": f"The fence {verb} *{ticket.customer}’s ticket*, with the token {ticket.token}.",
            "pods": f"*{ticket.pod}* sent it. That pod got its token when it wrote its name into the Lease.",
            "store": f"That write made *revision {ticket.token}*.",
            "raft": f"It became *entry {index}* of the log, in term {term}. {_COPIES[copies]} that entry now.",
        }
        return {**asdict(ticket), "trail": trail}

    def _draw(self) -> dict[str, str]:
        frame = self.seen["frames"][-1]
        layers = [f"{name}: {layer['whose']}" for name, layer in self._layers.items()]
        return {"text/plain": "\n".join([f"{frame['headline']} {frame['reason']}", *layers])}


def _summary(events: list[News]) -> News:
    """Return the last piece of news that matters, with the latest causes among the others."""
    *earlier, last = [news for news in events if news.recap] or events[-1:]
    causes = list(dict.fromkeys(news.recap for news in earlier))[-_MOST_CAUSES:]
    reason = last.reason
    if causes and reason.startswith("It "):  # the causes come between this word and the name that it stands for
        reason = last.headline.split()[0] + reason.removeprefix("It")
    return News(last.headline, " ".join([*causes, reason]).strip())


def _layers_of(stack: Stack, server: type) -> dict[str, Json]:
    """Return for each layer the student's lines that run in it, and the names of the methods that do not."""
    program = stack.file.run()
    in_the_raft = [section for section in SECTIONS if section.is_in_class]
    borrowed: Sequence[str] = getattr(server, "borrowed", HANDLERS)  # without a file, the servers are all ours
    failing: Sequence[str] = getattr(server, "failing", ())
    layers = {}
    for layer, tasks in _FUNCTIONS.items():
        own = [BY_TASK[task] for task in tasks if task in stack.own]
        ours = [BY_TASK[task].names[0] for task in tasks if task not in stack.own]
        layers[layer] = _layer(program.text, own, ours)
    replaced = {*failing, *(name for name in borrowed if name not in getattr(server, "written", ()))}
    own = [section for section in in_the_raft if program.is_own(section) and not replaced.issuperset(section.names)]
    layers["raft"] = _layer(program.text, own, [name for name in borrowed if name in HANDLERS], failing)
    return layers


def _layer(text: str, own: Sequence[Section], borrowed: Sequence[str], failing: Sequence[str] = ()) -> Json:
    lines = count_lines(text, own)
    whose, notes = [], []
    if own:
        whose.append(f"{counted(lines, 'line')} of yours" if lines else "your code")
    if failing:
        whose.append("your failing voter")
        notes.append(f"Your {names(failing)} has failed its check. It runs as you wrote it in its cell.")
    if borrowed:
        lent = f"our {names(borrowed)}" if len(borrowed) <= _NAMED_METHODS else f"{len(borrowed)} methods of ours"
        whose.append(lent if whose else "our code stands in")
        notes.append(f"This layer borrows our {names(borrowed)}.")
    return {"lines": lines, "whose": ", ".join(whose), "notes": notes, "html": sections_as_html(text, own)}
