"""Tables whose texts a notebook shows as they were written. This module imports pandas, so import it late."""

from typing import Any

import pandas as pd


class _FrameWithoutFormulas(pd.DataFrame):
    """A DataFrame in which a notebook looks for no formulas. Its slices and sorted copies keep that."""

    @property
    def _constructor(self) -> Any:
        return _FrameWithoutFormulas

    def _repr_html_(self) -> Any:
        with pd.option_context("display.html.use_mathjax", False):
            return super()._repr_html_()  # type: ignore[misc]  # the stubs lack it


def as_written(table: pd.DataFrame) -> pd.DataFrame:
    """Return the table, so that a notebook takes none of its texts for a formula.

    Only a table that has such texts gets a class of its own. pandas' own option would change the user's tables, too.
    """
    cells = table.select_dtypes(exclude="number").to_numpy().flat
    texts = "".join(map(str, [*table.index, *cells]))
    return _FrameWithoutFormulas(table) if "$" in texts or "\\" in texts else table
