from .commands import etcdctl as etcdctl
from .control_plane.starting import real_kubernetes as real_kubernetes
from .etcd_api.endpoints import etcd as etcd
from .kubernetes_api.apiserver import kubernetes as kubernetes
from .live import Live as Live, living as living
