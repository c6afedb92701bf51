"""A stand-in for numpy in Pyodide, for tests without its CDN. The lessons only need it for pandas."""

__version__ = "2.4.6"


class ndarray:
    pass


class generic:
    pass
