"""A single Raft server, without a network, a clock or a user interface.

README.md has the order in which to read it, and a table from the paper's rules to these methods.

    state.py, messages.py     the data of Figure 2. `State.machine`, the state machine, is in machine.py
    log.py, membership.py     the log (5.3) and the configuration (6)
    core.py                   how a server handles one event
    figure_2.py               section 5: elections, the log, and their safety
    beyond_figure_2.py        sections 6 to 8: joint consensus, snapshots, sessions and reads
    election.py               the first of six layers: members without a vote, and the slow disk
    replication.py            batching, numbered heartbeats, and what follows a commit
    snapshots.py              when to take and send a snapshot
    leadership.py             pre-vote, disruptive servers and leadership transfer
    reconfiguration.py        how a change of members begins
    clients.py                the state machine, and the ways to read
    server.py                 all parts together
    rules.py                  how a server behaves without a rule, to show why each is needed
    derived_classes.py        subclasses that a function makes, such as those with switched rules
    relatives/                Paxos and flexible quorums
    quorums.py, omissions.py  what these change or leave out
    own_messages.py           how a message finds its handler, and which messages are a user's own
    guarding.py               the hook through which the folder `guard` runs a user's subclass

From core.py to server.py, the class in each file extends the class in the file before it.

Sections 5.x, 6, 7 and 8 are in the paper. Sections 3.x, 4.x, 6.x, 9.x and 10.x are in Ongaro's dissertation. As in
Figure 2, a docstring that begins with "Leaders:" or "Candidates:" applies to servers in that role.

Many rules are small methods that only return True or False. `rules.py` replaces them to turn a rule off or on.

All data are immutable values (`raft_lab.base.values`).
"""

from raft_lab.base.errors import HandlerError, RaftLabError
from raft_lab.base.values import FrozenMap, Value
from raft_lab.raft.derived_classes import base
from raft_lab.raft.log import Command, Entry, Log, Noop, Snapshot
from raft_lab.raft.machine import Machine
from raft_lab.raft.membership import Configuration
from raft_lab.raft.messages import AppendEntries, Message
from raft_lab.raft.server import Server
from raft_lab.raft.state import Accepted, Applied, Candidate, Event, Leader, Outcome, ReadDone, Rejected, State

__all__ = [
    "Accepted",
    "AppendEntries",
    "Applied",
    "Candidate",
    "Command",
    "Configuration",
    "Entry",
    "Event",
    "FrozenMap",
    "HandlerError",
    "Leader",
    "Log",
    "Machine",
    "Message",
    "Noop",
    "Outcome",
    "RaftLabError",
    "ReadDone",
    "Rejected",
    "Server",
    "Snapshot",
    "State",
    "Value",
    "base",
]
