"""Open a link. A link is data: nothing in it is executed, unpickled or imported."""

from raft_lab.sim import Cluster
from raft_lab.view.widget import Widget


def open_link(text: str) -> Widget:
    """Return the picture of the run that a link describes.

    Raises:
        RaftLabError: if the link cannot be opened. The page shows the message.
    """
    return Cluster.from_share(text).lab()
