"""Serves a cluster to real clients: in real time, over real protocols, on loopback.

with serve.etcd(Cluster(3, server=KVServer)) as endpoints:
    print(endpoints)                        # etcdctl --endpoints=... put greeting hello

with serve.kubernetes(Cluster(3, server=KVServer)) as k8s:
    print(k8s)                              # kubectl --kubeconfig "..." get leases -w
"""

import lazy_loader

__getattr__, __dir__, __all__ = lazy_loader.attach_stub(__name__, __file__)
