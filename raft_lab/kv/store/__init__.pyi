from .store import (
    Change as Change,
    Contents as Contents,
    GrantedLease as GrantedLease,
    Store as Store,
    compact as compact,
    store_of as store_of,
)
from .writing import Writing as Writing
