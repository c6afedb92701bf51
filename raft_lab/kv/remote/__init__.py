"""A client's connection to a real etcd over gRPC. This needs `raft_lab[serve]`."""
