"""Put Python on the site: Pyodide and our packs for the pages, and JupyterLite and a wheel for the notebooks."""
