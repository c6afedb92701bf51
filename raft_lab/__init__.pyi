from .base.errors import HandlerError as HandlerError, RaftLabError as RaftLabError, TraceError as TraceError
from .check.counterexample import Counterexample as Counterexample
from .check.explore import Report as Report, explore as explore
from .check.fuzz.report import Finding as Finding, FuzzReport as FuzzReport
from .check.fuzz.runs import fuzz as fuzz
from .check.fuzz.shrink import shrink as shrink
from .check.search.moves import Bounds as Bounds
from .course.examining.examination import examine as examine
from .course.lessons.tour.start import shop as shop
from .histories.errors import HistoryError as HistoryError
from .histories.history import History as History
from .histories.linearizability import Linearizability as Linearizability, check_linearizable as check_linearizable
from .histories.models import MODELS as MODELS, Model as Model
from .histories.operation import Operation as Operation
from .histories.recorder import history_of as history_of
from .kube.pods.electors import Electors as Electors
from .kv.client import KV as KV
from .kv.server import KVServer as KVServer
from .one_page.host import as_server as as_server
from .raft.log import Command as Command, Entry as Entry, Log as Log, Noop as Noop, Snapshot as Snapshot
from .raft.machine import Machine as Machine, Session as Session
from .raft.membership import Configuration as Configuration
from .raft.messages import (
    AppendEntries as AppendEntries,
    AppendEntriesReply as AppendEntriesReply,
    Envelope as Envelope,
    InstallSnapshot as InstallSnapshot,
    InstallSnapshotReply as InstallSnapshotReply,
    Message as Message,
    PreVote as PreVote,
    PreVoteReply as PreVoteReply,
    ReadIndex as ReadIndex,
    RequestVote as RequestVote,
    RequestVoteReply as RequestVoteReply,
    TimeoutNow as TimeoutNow,
    VoteWithEntries as VoteWithEntries,
)
from .raft.relatives.paxos import Paxos as Paxos
from .raft.rules import RULES as RULES
from .raft.server import Server as Server
from .raft.state import (
    Candidate as Candidate,
    Follower as Follower,
    Leader as Leader,
    Progress as Progress,
    State as State,
)
from .sim.cluster.cluster import Cluster as Cluster
from .sim.cluster.handles import Proposal as Proposal, ReadHandle as ReadHandle, Transfer as Transfer
from .sim.errors import ActionRefused as ActionRefused, UnknownName as UnknownName
from .sim.invariants.registry import INVARIANTS as INVARIANTS, invariant as invariant
from .sim.shop.backup import PrimaryAndBackup as PrimaryAndBackup
from .sim.shop.orders import Ticket as Ticket
from .sim.shop.paxos import PaxosShop as PaxosShop
from .sim.shop.server import Shop as Shop
from .sim.switches.switching import with_quorums as with_quorums, with_rules as with_rules, without as without
from .sim.timing import Timing as Timing
from .sim.violations import broken_by as broken_by
from .tools.programs.starting import program as program
from .tools.replay.replaying import replay as replay
from .view.charts import styled as styled
from .view.game.widget import play as play

__version__: str
