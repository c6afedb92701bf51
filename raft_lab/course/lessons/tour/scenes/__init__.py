"""The scenes of the tour in lesson 00, after those of `start`. Each makes sense to a reader who knows only the tour.

They ask none of the lessons' predictions, and solve none of their tasks.
"""

import lazy_loader

# The first lab need not wait until etcd and Kubernetes are imported.
__getattr__, __dir__, __all__ = lazy_loader.attach_stub(__name__, __file__)
