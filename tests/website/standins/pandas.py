"""A stand-in for pandas in Pyodide, for tests without its CDN. It is enough for all cells but the experiments."""

from html import escape
from types import SimpleNamespace

__version__ = "3.0.2"


def __getattr__(name):
    """Plotly asks of everything that it draws whether it is an Index, a Timestamp and the like."""
    if name[0].isupper():
        return type(name, (), {})
    raise AttributeError(name)


class Series:
    def __init__(self, values, index=None, name=""):
        self.values, self.index, self.name = list(values), list(index or range(len(values))), name

    @property
    def str(self):
        return self

    def startswith(self, text):
        return [str(value).startswith(text) for value in self.values]

    def to_list(self):
        return self.values


class _Rows:
    def __init__(self, frame):
        self.frame = frame

    def __getitem__(self, name):
        if isinstance(name, list):
            return self.frame._with([self[one].values for one in name], index=name)
        return Series(self.frame.rows[self.frame.index.index(name)], self.frame.columns, name)


class DataFrame:
    def __init__(self, data=(), columns=None, index=None):
        if isinstance(data, dict):  # columns, each a dict by row
            columns, index = list(data), list(next(iter(data.values())))
            data = [[column[name] for column in data.values()] for name in index]
        data = list(data)
        if data and isinstance(data[0], dict):
            columns = list(columns or dict.fromkeys(key for row in data for key in row))
            data = [[row.get(column) for column in columns] for row in data]
        self.rows = [list(row) for row in data]
        self.columns = list(columns or (range(len(self.rows[0])) if self.rows else ()))
        self.index = list(range(len(self.rows))) if index is None else list(index)
        self.name = ""

    @classmethod
    def from_dict(cls, rows, orient):
        assert orient == "index"
        return cls(list(rows.values()), index=list(rows))

    def _with(self, rows, columns=None, index=None, name=None):
        frame = DataFrame(rows, self.columns if columns is None else columns, self.index if index is None else index)
        frame.name = self.name if name is None else name
        return frame

    def _column(self, name):
        return [row[self.columns.index(name)] for row in self.rows]

    def __len__(self):
        return len(self.rows)

    def __getattr__(self, name):
        if name.startswith("_") or name not in self.__dict__.get("columns", ()):
            raise AttributeError(name)
        return self[name]

    def __getitem__(self, wanted):
        if isinstance(wanted, list) and wanted and isinstance(wanted[0], bool):
            kept = [number for number, is_wanted in enumerate(wanted) if is_wanted]
            return self._with([self.rows[n] for n in kept], index=[self.index[n] for n in kept])
        if isinstance(wanted, list):
            return self._with(list(zip(*map(self._column, wanted), strict=True)), wanted)
        return Series(self._column(wanted), self.index, wanted)

    @property
    def loc(self):
        return _Rows(self)

    @property
    def T(self):
        return self._with(list(zip(*self.rows, strict=True)), self.index, self.columns)

    def set_index(self, name):
        others = [column for column in self.columns if column != name]
        return self[others]._with(self[others].rows, others, self._column(name), name)

    def select_dtypes(self, exclude):
        assert exclude == "number"
        kept = [name for name in self.columns if not all(isinstance(cell, int | float) for cell in self._column(name))]
        return self._with([[row[self.columns.index(name)] for name in kept] for row in self.rows], kept)

    def to_numpy(self):
        return SimpleNamespace(flat=[cell for row in self.rows for cell in row])

    def set_axis(self, index):
        return self._with(self.rows, index=index)

    def rename_axis(self, name):
        return self._with(self.rows, name=name)

    def fillna(self, value):
        return self._with([[value if cell is None else cell for cell in row] for row in self.rows])

    def round(self, digits):
        return self._with(
            [[round(cell, digits) if isinstance(cell, float) else cell for cell in row] for row in self.rows]
        )

    def pivot(self, index, columns, values):
        names, heads = (sorted(set(self._column(column))) for column in (index, columns))
        cells = dict(
            zip(zip(self._column(index), self._column(columns), strict=True), self._column(values), strict=True)
        )
        return self._with([[cells.get((name, head)) for head in heads] for name in names], heads, names)

    def to_string(self):
        lines = [("", *self.columns), *((name, *row) for name, row in zip(self.index, self.rows, strict=True))]
        return "\n".join("  ".join(map(str, line)) for line in lines)

    __repr__ = to_string

    def to_html(self):
        def line(tag, cells):
            return "<tr>" + "".join(f"<{tag}>{escape(str(cell))}</{tag}>" for cell in cells) + "</tr>"

        rows = (line("td", (name, *row)) for name, row in zip(self.index, self.rows, strict=True))
        return (
            f'<table class="dataframe"><thead>{line("th", (self.name, *self.columns))}</thead>{"".join(rows)}</table>'
        )

    _repr_html_ = to_html
