from .cluster import Cluster as Cluster
from .simulation import Driver as Driver
