"""Turn each line that matters into an `Observation`. `reading.py` offers the lines to each kind of reader."""
