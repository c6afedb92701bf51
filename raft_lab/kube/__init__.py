"""The Kubernetes API on top of the store, and leader election with it.

Objects are keys, resource versions are revisions, and updates are transactions.

- `Electors(3)` starts three pods that elect a leader. `Settings` and `Faults` configure them.
- `Get`, `List`, `Create`, `Update`, `Patch`, `Delete` and `Watch` are the requests of the API. Send one with
  `electors.ask(request)`, or run it on any store with `kv.run(perform(request, clock))`.
- `lease_report` takes your durations, Lease or log. It says which outages a leader survives, how long a takeover takes,
  and when two pods can work at once.
- `explain` explains a Lease, field by field.
- `lease_trial` pauses a leader at the worst moment, and `can_two_work` proves or refutes that two never work at once.

The API is in `api/`, client-go's elector in `election/`, the simulated pods in `pods/`, `can_two_work` in `search/`,
and the readers of kubectl's output in `pasted/`.
"""

import lazy_loader

from raft_lab.base.guesses import guiding_imports

# Not lazy: the first import of the module `explain` would put that module in the place of the function.
from raft_lab.kube.explain import explain as explain

__getattr__, __dir__, __all__ = lazy_loader.attach_stub(__name__, __file__)
__getattr__ = guiding_imports(__name__, __getattr__)
