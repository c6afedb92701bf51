"""What a lesson's picture of an election shows. Outside of stories and questions, "More" shows the rest."""

from dataclasses import asdict, dataclass

from raft_lab.view.payload import Json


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
