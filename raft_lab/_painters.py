"""Which function of `view/` paints which class of a lower layer."""

PAINTERS = {
    "Shown": "raft_lab.view.values.cards:card_of",
    "History": "raft_lab.view.histories.picture:mimebundle",
    "BaseWatch": "raft_lab.view.values.etcd:watch_card",
    "RangeResponse": "raft_lab.view.values.etcd:range_card",
    "Timeline": "raft_lab.view.elections.chart:timeline_chart",
    "LeaderElectionRecord": "raft_lab.view.elections.record_card:record_card",
}
