from .actions import Action as Action
from .cluster.cluster import Cluster as Cluster
from .errors import ActionRefused as ActionRefused, UnknownName as UnknownName
from .tape import Step as Step, Violation as Violation
from .timing import Timing as Timing
from .world import Transition as Transition, World as World
