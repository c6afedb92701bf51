"""Serve a simulated cluster to real clients: in real time, over real protocols, and by default only on this machine.

    with serve.etcd(Cluster(3, server=KVServer)) as endpoints:
        print(endpoints)                        # etcdctl --endpoints=... put greeting hello

    with serve.kubernetes(Cluster(3, server=KVServer)) as k8s:
        print(k8s)                              # kubectl --kubeconfig "..." get leases -w

`live.py` runs the cluster in real time, and `journal.py` can keep it on a disk. `etcd_api/` and `kubernetes_api/`
translate the requests of the two protocols. `control_plane/` runs the real programs of Kubernetes on it.
"""

import lazy_loader

__getattr__, __dir__, __all__ = lazy_loader.attach_stub(__name__, __file__)
