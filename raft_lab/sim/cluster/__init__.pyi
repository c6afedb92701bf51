from .cluster import Cluster as Cluster
from .history import step_code as step_code
from .simulation import Driver as Driver
