from .store import Change as Change, Store as Store, compact as compact
from .writing import Writing as Writing
