"""Raft on one page, and the code that runs such a plain class, called a page, in the lab.

Read raft.py. The other files are the machinery behind `as_server`:

    host.py         the `Server` that runs a page, and the `host` that the page calls
    figure_2.py     the same page without its no-op, for `fuzz`
    page.py         what a page declares: its tuples, its first fields, and the values that its servers share
    definitions.py  lets running servers keep their page when its cell runs again; copying.py makes their copy
    fields.py       a page's fields as a `State`, and back
    old_entries.py  keeps that quick when the log is long
    wire.py         a page's entries and messages as the lab's, and back; messages.py has room for its own fields
    freezing.py     any ordinary Python value as an immutable one, and back; sorted_set.py fixes the order of sets
    declaration.py  the mistakes that show before a page runs
    mistakes.py     how a mistake is explained, with the student's line; the words are in mistakes.toml
"""

from raft_lab.one_page.raft import Raft

__all__ = ["Raft"]
