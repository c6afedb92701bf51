"""What a lesson's picture of an election shows. Outside of stories and questions, "More" shows the rest."""

from dataclasses import asdict, dataclass

from raft_lab.kube.election.elector import SECOND
from raft_lab.kube.pods.electors import Electors
from raft_lab.kube.pods.timeline import WORKS
from raft_lab.view.elections.marks import is_write_attempt
from raft_lab.view.payload import Json

_LATE_US = SECOND // 2  # a reply that takes longer than this is late


@dataclass(frozen=True)
class Measure:
    """A labelled arrow above a pod's row in the timeline. The picture adds its length in seconds to the text."""

    pod: str
    from_us: int
    to_us: int
    text: str


@dataclass(frozen=True)
class KeyMoment:
    """A time at which "Find out" waits for the reader, with a caption that sums up what has led there."""

    at_us: int
    headline: str
    reason: str


@dataclass(frozen=True)
class Focus:
    """The few parts of the picture that one step of a lesson needs.

    Attributes:
        controls: the labels of the buttons and drawers to show. The servers of etcd come with "Next request".
        measures: arrows in the timeline. They disappear if the reader changes the run.
        pause_seconds: how long "Pause" pauses a pod.
        wanted_workers: if it is not 0, the reader's challenge is to make this many pods work at once.
        key_steps: how the run answers the picture's question. The last one is at its end. Without them, "Find out"
            stops wherever the headline changes.
    """

    controls: tuple[str, ...] = ("Play",)
    measures: tuple[Measure, ...] = ()
    pause_seconds: int = 20
    wanted_workers: int = 0
    key_steps: tuple[KeyMoment, ...] = ()

    def encode(self) -> Json:
        """Return the focus as JSON."""
        return {name: list(value) if isinstance(value, tuple) else value for name, value in asdict(self).items()}


def measure_handover(electors: Electors) -> tuple[Measure, ...]:
    """Measure the first overlap from the old leader's last renewal: when the reply came, and when each pod acted."""
    if not (overlaps := electors.overlaps()):
        return ()
    overlap = overlaps[0]
    writers = (version for version in electors.leases if version.writer and version.us <= overlap.begin_us)
    last_writes_us = {version.writer: version.us for version in writers}
    if len(last_writes_us) != 2:
        return ()
    old, new = sorted(last_writes_us, key=last_writes_us.__getitem__)
    renewed_us = last_writes_us[old]
    works = electors.timeline.intervals(WORKS)
    starts_us = next((work.begin_us for work in works if work.who == new and work.begin_us > renewed_us), None)
    if starts_us is None:
        return ()
    waits = Measure(new, renewed_us, starts_us, "sees no renewal for")

    replied_us = _reply_time_us(electors, old, renewed_us)
    if replied_us is None or not replied_us < overlap.end_us < electors.now_us:
        return (waits,)
    goes_on = Measure(old, replied_us, overlap.end_us, "stops after another")
    if replied_us - renewed_us < _LATE_US:
        return goes_on, waits
    return Measure(old, renewed_us, replied_us, "late reply:"), goes_on, waits


def _reply_time_us(electors: Electors, pod: str, written_us: int) -> int | None:
    """Return when a pod got the reply to its write of the record at this time, or None if it never did."""
    writes = [call for call in electors.network.calls if call.pod == pod and is_write_attempt(call)]
    return next((call.received_us for call in reversed(writes) if call.sent_us <= written_us), None)
