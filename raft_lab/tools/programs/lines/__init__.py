"""Translate between a program's lines of JSON and the lab's values.

The files:

    fields.py         the fields of a line, however they are spelled
    states.py         what a program says about its state
    protocol.py       its messages to other servers
    etcd_messages.py  those of etcd's library, in the lab's words
    requests.py       what clients ask of it, and its answers
    clients.py        the record of these requests and answers, also if clients retry
"""
