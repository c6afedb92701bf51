"""The kinds of symptoms: things that a log shows about the health of a cluster.

`symptom_patterns.py` recognizes most of them in etcd's lines. `finding_rules.py` says when they matter, and
`incidents.toml` explains them to the user, under their names in lowercase.
"""

from enum import StrEnum, auto


class SymptomKind(StrEnum):
    """What a symptom shows. "It" is the member that the symptom is about."""

    # Lost or damaged data, and members that do not start
    WIPED = auto()  # its log lacks entries that it had confirmed
    BACKWARDS = auto()  # it started with an older term than it had saved
    BOOTSTRAPPED = auto()  # its data directory is empty, but the others know it
    ALONE = auto()  # it began again without its data, and others kept theirs
    STARTED_EMPTY = auto()  # it began again without its data, and the logs do not show what the others did
    RESTORED = auto()  # all members began again without their data
    REPAIRED = auto()  # it joined in place of a damaged member
    MISMATCH = auto()  # members have different cluster ids
    UNINVITED = auto()  # its list of members differs from the cluster's
    CORRUPT = auto()  # members have different data
    FORCED = auto()  # it started with --force-new-cluster
    FULL = auto()  # the database has reached its size limit
    WAS_FULL = auto()  # the database had reached its size limit, and the alarm was switched off
    DISK_FULL = auto()  # its disk is full

    # Members that stop
    FATAL = auto()  # it stopped with an error
    EXITED = auto()  # systemd, the kernel or k3s says that its process has failed
    CRASHED = auto()  # it stopped with an error, and runs again
    STOPS = auto()  # it was shut down
    REMOVED = auto()  # it stopped because it was removed from the cluster
    REJECTED = auto()  # the cluster has removed it, and it still connects
    KILLED = auto()  # it started again, without a shutdown before that
    RESTARTED = auto()  # it started again, and we cannot tell how it had stopped
    OUTAGE = auto()  # most members were killed

    # Elections that fail
    NO_MAJORITY = auto()  # too few members are left to elect a leader
    UNANSWERED = auto()  # it asked for votes; a later symptom shows whether it got an answer
    TRIES = auto()  # it started an election
    LOST = auto()  # others refused to vote for it
    BEHIND = auto()  # a member refused to vote for it because its log was behind
    DISTURBS = auto()  # it lost an election, and its higher term makes the leader step down

    # Why a leader lost its leadership
    HANDOVER = auto()  # it handed the leadership over on purpose
    PAUSED = auto()  # it sent no heartbeats for a long time
    CUT_OFF = auto()  # it did not hear from a majority
    OUTBID = auto()  # another member was in a higher term
    SILENT = auto()  # it noticed only much later that there was a new leader
    UNHEARD = auto()  # its heartbeats no longer reached its successor
    UNEXPLAINED = auto()  # the logs do not show why

    # Networks and machines
    UNREACHED = auto()  # others could not reach it
    WAS_UNREACHED = auto()  # others could not reach it for a while
    CERTIFICATE = auto()  # others refuse its certificate
    CERTIFICATES = auto()  # a TLS connection was refused, and the line names no member
    LATE = auto()  # it sent heartbeats late
    DISK = auto()  # its disk is slow
    SLOW = auto()  # it needed long for a request
    TIMED_OUT = auto()  # a request was not applied in time
    READS_WAIT = auto()  # a read waited long for the leader's confirmation
    LOST_LEASE = auto()  # a part of Kubernetes that runs in the same process lost its lease
    CLOCKS = auto()  # the clocks of members disagree
    LEARNER = auto()  # a learner is too far behind to be promoted
    FULL_BUFFERS = auto()  # it dropped messages

    # Consul, Nomad and Vault
    STEPS_DOWN = auto()  # a leader could not reach a majority
    NOT_A_MEMBER = auto()  # a server started no election because it may not vote
    LOOPBACK = auto()  # it is listed at a loopback address, and others are not
    MOVED = auto()  # it started at a new address, and its list of servers has the old one
    DROPPED = auto()  # a leader removed it from the cluster after it had stopped answering
    TIMES_OUT = auto()  # it has waited in vain for a leader, or for votes
    SETTLES = auto()  # it is a follower now, and does not say whether it has a leader
    GOES_QUIET = auto()  # it times out for the last time, in a log whose level hides who is elected
    FOLLOWED = auto()  # a leader's own line shows that it belongs to that leader's majority
    SIZE = auto()  # the line shows how many voters there are

    # Who leads. The leader's id is the detail of the symptom.
    LEADS = auto()  # it learns who has become leader
    LED = auto()  # it mentions a member that is or was the leader
    LEADERLESS = auto()  # it has lost its leader

    # Symptoms that only help to understand the others
    BEGINS = auto()  # its process starts
    STARTS = auto()  # its Raft starts, with the term that is on its disk
    BLANK = auto()  # its data directory is empty
    NAMED = auto()  # the line gives its name
    ADDRESS = auto()  # the line gives its address
    CLUSTER = auto()  # the line gives the names and addresses of all members
    REACHED = auto()  # another member can reach it again
    NO_CONNECTION = auto()  # one connection to it failed, which is expected while it is away
    OVERLOADED = auto()  # etcd 3.4's guess about the late heartbeat in the line before
    CLOSES = auto()  # it wrote a warning that is expected during its shutdown
    HEARS = auto()  # it received a message from another member
    GONE = auto()  # the cluster has removed it
    DISARMED = auto()  # the alarm about a full database was switched off
    GAP = auto()  # its term went down, so lines are missing or out of order
    ERROR = auto()  # the program printed a panic or an exception


IN_ANY_PROGRAM = frozenset(
    (SymptomKind.ERROR, SymptomKind.EXITED, SymptomKind.LOST_LEASE, SymptomKind.CLOSES, SymptomKind.TIMED_OUT)
)
"""These symptoms do not show that a log is from etcd."""

DEATHS = frozenset(
    (SymptomKind.WIPED, SymptomKind.BOOTSTRAPPED, SymptomKind.UNINVITED, SymptomKind.FATAL, SymptomKind.EXITED)
)
FINAL_SYMPTOMS = DEATHS | {SymptomKind.STOPS, SymptomKind.REMOVED}
"""After one of these symptoms, the member's process ends."""
START_SYMPTOMS = frozenset((SymptomKind.BEGINS, SymptomKind.STARTS))
