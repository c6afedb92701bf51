from .handlers import BORROWED as BORROWED, Handlers as Handlers
from .layers import Layers as Layers
from .store import store_with as store_with
