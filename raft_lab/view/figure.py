"""A plotly figure that explains itself where it cannot be drawn. This module imports plotly, so import it late."""

from importlib import metadata
from typing import Any

import plotly.graph_objects as go
import plotly.io
from IPython.display import display

_CHART = "application/vnd.plotly.v1+json"
_DEFAULT_OF_PLOTLY_5 = "plotly_mimetype+notebook"
"""The second of these renderers adds almost 5 MB of scripts to the notebook, which JupyterLab does not use."""
_NOT_DRAWN = """\
This chart cannot be drawn here. It needs JupyterLab with the extension of plotly.
Install plotly in the environment of Jupyter itself, or run this line in a cell:

    from raft_lab.view.extensions import copy_extensions; copy_extensions()

Then reload the page."""


class Figure(go.Figure):
    """A plotly figure with a text for notebooks that cannot draw it. Without one, they show nothing at all."""

    def _repr_mimebundle_(self, *arguments: Any, **options: Any) -> dict[str, Any]:
        renderers: Any = plotly.io.renderers
        bundle: dict[str, Any]
        if renderers.default == _DEFAULT_OF_PLOTLY_5 and metadata.version("plotly").startswith("5."):
            bundle = renderers["plotly_mimetype"].to_mimebundle(self.to_dict())
        else:
            bundle = super()._repr_mimebundle_(*arguments, **options)  # type: ignore[misc]
        if _CHART in bundle:
            bundle.setdefault("text/plain", _NOT_DRAWN)
        return bundle

    def _ipython_display_(self) -> None:
        bundle = self._repr_mimebundle_()
        if _CHART in bundle:
            display(bundle, raw=True)  # type: ignore[no-untyped-call]
        else:  # plotly draws in another way, as on Colab
            super()._ipython_display_()  # type: ignore[misc]
