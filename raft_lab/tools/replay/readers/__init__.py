"""Turn each line that matters into a `Seen`. `reading.py` offers the lines to one reader for each kind of log."""
