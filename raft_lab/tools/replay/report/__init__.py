"""The parts of a report: who led, calculations, quotations and general notes. `layout.py` puts them together."""
