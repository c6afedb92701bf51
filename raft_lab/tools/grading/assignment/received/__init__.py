"""Keep the downloads, and find each student's hand-ins in them.

The files:

    downloads.py         a copy of each download
    arrivals.py          when each file came
    held.py              since when we have held each hand-in
    hand_ins.py          each student's hand-ins, from all downloads
"""
