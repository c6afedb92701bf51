"""A cluster without its views."""

from raft_lab.sim.cluster.copying import Copying
from raft_lab.sim.cluster.electing import Electing
from raft_lab.sim.cluster.requests import Requests
from raft_lab.sim.cluster.saving import Saving


class BaseCluster(Requests, Electing, Saving, Copying):
    """All that a `Cluster` can do, apart from opening its lab, its tables and its charts.

    The code behind those views takes this class. If it imported `Cluster`, which imports the views, that would close a
    circle.
    """
