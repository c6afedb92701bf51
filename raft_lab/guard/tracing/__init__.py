"""Find out which lines run in one step, with which values, and where each value comes from.

Recording
    recording.py   `record` keeps what a user's code does in a block, as a flat list; start here
    twins.py       gives each function a twin, which does the same but reports
    rewriting.py   the syntax of a twin
    sites.py       the places at which a twin reports, and the `Listener` that hears it
    source.py      the syntax of a function as it was written
    kept.py        keeps a value, so that later lines cannot change it
    watching.py    notices what a statement changes in the server
    fields.py      values in a few words, and the parts of a field

Looking
    building.py    turns a recording into a trace
    trace.py       a trace: calls, visits of statements, and values
    origins.py     where a value comes from, within one step
    evidence.py    chooses the values that a line shows
    listing.py     a trace as text
    disclosure.py  keeps our answers to the course's tasks out of all this

`sim/why/` records the steps of a cluster, and follows a value from one step to another.
`view/workbench/` shows it all.
"""
