from .actions import Action as Action
from .cluster.cluster import Cluster as Cluster
from .errors import ActionRefused as ActionRefused, UnknownName as UnknownName
from .schedule import Timing as Timing
from .tape import Step as Step, Violation as Violation
from .world import Transition as Transition, World as World
