from .errors import HistoryError as HistoryError
from .history import History as History
from .linearizability import Linearizability as Linearizability, check_linearizable as check_linearizable
from .models.catalog import MODELS as MODELS
from .models.model import Model as Model
from .operation import Mark as Mark, Operation as Operation
from .recorder import history_of as history_of
