"""A plotly figure that explains itself where it cannot be drawn. This module imports plotly, so import it late."""

from typing import Any

import plotly.graph_objects as go
from IPython.display import display

_CHART = "application/vnd.plotly.v1+json"
_NOT_DRAWN = """\
This chart cannot be drawn here. It needs JupyterLab with the extension of plotly.
Install plotly in the environment of Jupyter itself, or run this line in a cell:

    from raft_lab.view.extensions import copy_extensions; copy_extensions()

Then reload the page."""


class Figure(go.Figure):
    """A plotly figure with a text for notebooks that cannot draw it. Without one, they show nothing at all."""

    def _repr_mimebundle_(self, *arguments: Any, **options: Any) -> dict[str, Any]:
        bundle: dict[str, Any] = super()._repr_mimebundle_(*arguments, **options)  # type: ignore[misc]
        if _CHART in bundle:
            bundle.setdefault("text/plain", _NOT_DRAWN)
        return bundle

    def _ipython_display_(self) -> None:
        bundle = self._repr_mimebundle_()
        if _CHART in bundle:
            display(bundle, raw=True)  # type: ignore[no-untyped-call]
        else:  # plotly draws in another way, as on Colab
            super()._ipython_display_()  # type: ignore[misc]
