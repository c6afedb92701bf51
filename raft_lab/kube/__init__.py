"""The Kubernetes API on top of the store. Objects are keys, resource versions are revisions, updates are transactions.

from raft_lab.kube import Create, perform

kv.run(perform(Create("leases", "default", {"metadata": {"name": "x"}}), clock))
"""

import lazy_loader

# Not lazy: the first import of the module `explain` would put that module in the place of the function.
from raft_lab.kube.explain import explain as explain

__getattr__, __dir__, __all__ = lazy_loader.attach_stub(__name__, __file__)
