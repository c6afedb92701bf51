"""Record how a real etcd answers the calls in `etcd_calls.py`, and play its answers back without it.

To record them again, install etcd 3.4 and run `cd tests && python -m kv.recorded_etcd`. This starts one etcd on
loopback for each list of calls. It writes nothing if our store disagrees with etcd.

`etcd_answers.txt` has one message per line, in protobuf's text format. A line with `>` is a call. The lines below it
are etcd's response or error, and then what its watchers received. Headers keep only their revision.
"""

import tempfile
from collections import deque
from itertools import count
from pathlib import Path

from google.protobuf import text_format

from kv.etcd_calls import CALLS
from kv.etcd_pair import Pair
from kv.real_etcd import Etcd, RealEtcd, WatchStream
from raft_lab.kv.protocol import wire
from raft_lab.kv.protocol.errors import EtcdError

ANSWERS = Path(__file__).with_name("etcd_answers.txt")
_TITLE = "# Do not edit: `cd tests && python -m kv.recorded_etcd` recorded these answers from etcd "


def _line_of(message):
    if isinstance(message, EtcdError):
        return f"error {message.code} {message.text}"
    if "header" in message.DESCRIPTOR.fields_by_name:
        for field in ("cluster_id", "member_id", "raft_term"):  # they differ from one recording to the next
            message.header.ClearField(field)
    return f"{message.DESCRIPTOR.name} {text_format.MessageToString(message, as_one_line=True, as_utf8=False)}".strip()


def _message_in(line):
    name, _, text = line.strip().partition(" ")
    if name == "error":
        return EtcdError(*text.split(" ", 1))
    return text_format.Parse(text, wire.message_class(name)())


class RecordedEtcd(Etcd):
    """An etcd that repeats its recorded answers to one list of calls. It is also its own stream of watchers."""

    def __init__(self, name, recording):
        title, *sections = recording.split("\n\n## ")
        self.version = title.removeprefix(_TITLE)
        section = next((section for section in sections if section.startswith(f"{name}\n")), "")
        self.calls_left = deque(call.splitlines() for call in section.split("\n> ")[1:])
        self.told = {}
        self.clock_us = count().__next__  # the recording took less than a second

    def call(self, name, message):
        assert self.calls_left, f"{message} is not recorded: run `python -m kv.recorded_etcd`"
        recorded, *answers = map(_message_in, self.calls_left.popleft())
        assert message == recorded, f"we sent {message}, but the recording has {recorded}"
        response = None if name == "Watch/Watch" else answers.pop(0)
        for answer in answers:
            self.told.setdefault(answer.watch_id, []).append(wire.to_value(answer))
        return response

    def open_stream(self):
        return self

    def send(self, **choice):
        self.call("Watch/Watch", wire.message_class("WatchRequest")(**choice))

    def wait(self, counts):
        """Return at once: the watchers have received everything with the call."""


def replay(name, recording):
    """Check that our store answers a list of calls as etcd did in the recording."""
    etcd = RecordedEtcd(name, recording)
    Pair(etcd).play(CALLS[name])
    assert not etcd.calls_left, "the recording has more calls: run `python -m kv.recorded_etcd`"


class _RecordingEtcd(RealEtcd):
    """A real etcd that writes down its messages."""

    def __init__(self, directory):
        super().__init__(directory)
        self.lines = []

    def call(self, name, message):
        answer = super().call(name, message)
        self.lines += [f"> {_line_of(message)}", f"  {_line_of(answer)}"]
        return answer

    def open_stream(self):
        return _RecordingStream(self)


class _RecordingStream(WatchStream):
    def __init__(self, etcd):
        self.unwritten = []
        super().__init__(etcd)

    def send(self, **choice):
        self.etcd.lines.append(f"> {_line_of(wire.message_class('WatchRequest')(**choice))}")
        super().send(**choice)

    def receive(self, message):
        super().receive(message)
        self.unwritten.append(message)

    def wait(self, counts):
        super().wait(counts)
        with self.arrived:
            self.unwritten.sort(key=lambda message: message.watch_id)  # etcd serves its watchers in any order
            self.etcd.lines += [f"  {_line_of(message)}" for message in self.unwritten]
            self.unwritten.clear()


def record():
    sections = []
    for name, calls in CALLS.items():
        with tempfile.TemporaryDirectory() as folder, _RecordingEtcd(Path(folder)) as etcd:
            pair = Pair(etcd)
            pair.play(calls)
            pair.theirs.close()
            title = _TITLE + etcd.version
        sections.append("\n".join([f"## {name}", *etcd.lines]))
    recording = "\n\n".join([title, *sections]) + "\n"
    for name in CALLS:  # on a very busy machine, a lease may have lost a second more than the replay allows
        replay(name, recording)
    ANSWERS.write_text(recording, encoding="utf-8")


if __name__ == "__main__":
    record()
