"""The lessons as a static website, on which they run in the browser.

publishing.py         the build
content/, manual/     the pages of the lessons, and those of the manual
templates/, static/   their HTML and scripts; texts.toml has the words of the first page
kernel/               the Python that runs in a page, and which modules it loads first
python/               Pyodide and JupyterLite
"""

import lazy_loader

__getattr__, __dir__, __all__ = lazy_loader.attach_stub(__name__, __file__)
