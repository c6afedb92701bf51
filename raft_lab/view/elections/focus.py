"""What a lesson's picture of an election shows. Outside of stories, "More" shows the rest."""

from dataclasses import dataclass

from raft_lab.view.payload import Json


@dataclass(frozen=True)
class Focus:
    """The few parts of the picture that one step of a lesson needs.

    Attributes:
        controls: the labels of the buttons and drawers to show. The servers of etcd come with "Next request".
    """

    controls: tuple[str, ...] = ("Play",)

    def encode(self) -> Json:
        """Return the focus as JSON."""
        return {"controls": list(self.controls)}
