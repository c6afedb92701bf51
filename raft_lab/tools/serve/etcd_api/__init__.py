"""etcd's API over a live cluster, as gRPC and as JSON.

A request passes through these files: `endpoints.py` opens a `port.py` for each server. `grpc_api.py` or `json_api.py`
parses the request, and calls a method of a service (`service.py`). The service asks its `member.py` to carry it out.
Each service has a file of its own, such as `keys.py` or `maintenance.py`.
`private_sockets.py` serves the same API without a port, for real Kubernetes.
"""
