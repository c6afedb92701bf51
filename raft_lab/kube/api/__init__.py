"""The Kubernetes API as programs of the store. Each request is a few reads and transactions of etcd.

    def elect():
        lease = yield from perform(Get("leases", "default", "my-app"), clock)    # an `ApiError` is raised here

The programs have no clock, connection or randomness. The same code runs in a simulated cluster (`raft_lab.kv.Clients`
or `KV(cluster).run`), on a real etcd (`KV.connect(...).run`), and behind HTTP. It does to etcd what kube-apiserver does
(apiserver/pkg/storage/etcd3/store.go, apiserver/pkg/registry/generic/registry/store.go):

- The resourceVersion is the revision at which the key was last written (mod_revision).
- A create is a transaction with the condition that the key does not exist (mod_revision = 0).
- An update reads the object, changes it, and writes it in a transaction with the condition that nobody else has
  written it since. If someone has, it starts again.

Missing: admission (except that the namespace must exist), and garbage collection by owner references.
"""

import lazy_loader

__getattr__, __dir__, __all__ = lazy_loader.attach_stub(__name__, __file__)
