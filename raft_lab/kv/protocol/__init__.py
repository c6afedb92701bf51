"""The messages of etcd's API, and the errors that etcd returns.

`requests.py` and `responses.py` have the messages as values. `wire.py` converts them to protobuf and back.
"""
