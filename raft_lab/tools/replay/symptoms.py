"""The kinds of symptoms: things that a line shows about the health of a cluster.

`readers/symptom_patterns.py` recognizes most of them in etcd's lines, and `trouble/pairs.py` says which are trouble.
A line needs no symptom to be quoted.
"""

from enum import StrEnum, auto

VOTE_REQUEST = "vote request"  # the name of this message in a `MessageId`


class SymptomKind(StrEnum):
    """What a symptom shows. "It" is the member that the symptom is about."""

    # Faults
    FAULT = auto()  # any trouble that no other line settles, and that needs no kind of its own
    ERROR = auto()  # the program printed a panic or an exception
    CLIENT_FAILS = auto()  # a request timed out, or a part of Kubernetes lost its lease
    BACKWARDS = auto()  # it started with an older term than it had saved
    DISK_FULL = auto()  # its disk is full
    FULL = auto()  # the database has reached its size limit
    DISARMED = auto()  # the alarm about that was switched off

    # Delays. The detail is a duration.
    SLOW = auto()  # it needed long for a request
    LATE = auto()  # it sent heartbeats late
    PAUSED = auto()  # it sent them seconds late
    OVERLOADED = auto()  # etcd 3.4's guess about the late heartbeat in the line before

    # Starts and stops
    BEGINS = auto()  # its process starts
    STARTS = auto()  # its Raft starts, with the term that is on its disk
    BLANK = auto()  # its data directory is empty
    STOPS = auto()  # it is shut down
    ALL_STOP = auto()  # it is shut down, and all other members follow soon
    CLOSES = auto()  # it wrote a warning that is expected during its shutdown
    FATAL = auto()  # it stops with an error
    EXITED = auto()  # systemd, the kernel or k3s says that its process has failed

    # Connections
    UNREACHED = auto()  # a message to it failed
    PROBE_FAILS = auto()  # a regular check of the connection to it failed
    NO_CONNECTION = auto()  # one connection to it failed, which is expected while it is away
    REACHED = auto()  # another member can reach it again
    FOLLOWED = auto()  # a leader's own line shows that it belongs to that leader's majority

    # Elections
    LEADERLESS = auto()  # it has lost its leader, which is the detail
    TIMES_OUT = auto()  # it has waited in vain for a leader, or for votes
    TRIES = auto()  # it starts an election
    CAMPAIGNS = auto()  # a line shows it as a candidate, even if the start of its election is missing
    UNANSWERED = auto()  # it asks the member in the detail for a vote
    HEARS = auto()  # it received a message about a vote. This only shows that the log is from etcd, and whose it is.
    LOST = auto()  # others refused to vote for it
    DISTURBS = auto()  # it was refused a vote, and ignores a leader because its own term is higher now
    ELECTED = auto()  # it has become leader
    LEADS = auto()  # it learns who has become leader
    SETTLES = auto()  # it is a follower now, and does not say whether it has a leader
    REPLACED = auto()  # it was the leader before this election
    HANDOVER = auto()  # it hands its leadership over
    CUT_OFF = auto()  # it steps down for lack of a majority
    OUTBID = auto()  # it received a message with a higher term

    # Membership
    NAMED = auto()  # the line gives its name
    ADDRESS = auto()  # the line gives its address
    CLUSTER = auto()  # the line gives the names and addresses of all members
    NOT_A_MEMBER = auto()  # it starts no election because it may not vote
    GONE = auto()  # the cluster has removed it
    DROPPED = auto()  # a leader removed it after requests to it had failed
    REMOVED = auto()  # it stops because it was removed
    REJECTED = auto()  # it was removed, and still connects


IN_ANY_PROGRAM = frozenset((SymptomKind.ERROR, SymptomKind.EXITED, SymptomKind.CLIENT_FAILS, SymptomKind.CLOSES))
"""These symptoms do not show that a log is from etcd."""
FINAL_SYMPTOMS = frozenset((SymptomKind.FATAL, SymptomKind.EXITED, SymptomKind.STOPS, SymptomKind.REMOVED))
"""After one of these symptoms, the member's process ends."""
START_SYMPTOMS = frozenset((SymptomKind.BEGINS, SymptomKind.STARTS))
