from .store import (
    Change as Change,
    Contents as Contents,
    Lease as Lease,
    Store as Store,
    Writing as Writing,
    compact as compact,
    store_of as store_of,
)
