from .client import KV as KV
from .clients.call import Unknown as Unknown
from .clients.clients import Clients as Clients
from .clients.model import etcd as etcd
from .clients.process import Pause as Pause
from .clients.watch import Watch as Watch
from .election import Election as Election
from .lease_handle import LeaseHandle as LeaseHandle
from .protocol.conditions import (
    create_revision as create_revision,
    lease as lease,
    mod_revision as mod_revision,
    value as value,
    version as version,
)
from .protocol.errors import EtcdError as EtcdError
from .protocol.requests import (
    NODELETE as NODELETE,
    NOPUT as NOPUT,
    DeleteRange as DeleteRange,
    Put as Put,
    Range as Range,
    Txn as Txn,
    WatchCreate as WatchCreate,
)
from .protocol.responses import Event as Event, KeyValue as KeyValue
from .server import KVServer as KVServer
