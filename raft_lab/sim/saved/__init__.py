"""Runs that outlive their notebook: as files, and as share lines and links that people can paste.

trace.py            run files
recorded.py         what each step in a run file did, and how it is played back
playing.py          compares these steps with what today's class does
patches.py          a value as its difference from the one before it
programs.py         the clients of which a file has only the steps
outcomes.py         the short form of one server's step
share.py            share lines
share_settings.py   the part of a share line that creates the cluster
prepared_start.py   a prepared first state, as one word of such a line
links.py            share lines as links to a site's playground
limits.py           how large a run a line or a link may describe
pasted.py           finds a share line in an e-mail or a chat message
action_text.py      one action as text, for files and lines
values.py           values as JSON
own_values.py       a user's values as JSON
own_reading.py      reads that JSON
own_classes.py      finds the classes of those values
values_of_1_7.py    reads a user's dataclasses as raft_lab 1.7 wrote them
values_of_2_0.py    gives the fields and data in files of 2.0 and earlier their types
server_classes.py   the names of server classes
class_table.py      the classes that a saved run can need, with their modules
"""
