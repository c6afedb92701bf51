"""Find the facts that make up a step. `sim/narration/wording.toml` has the words for each kind of fact.

Facts come from the states before and after the step, not from what Raft would do. So they are also true for handlers
that do something else, and they name every important change: term, role, log and commit index.

    server_step.py     one server before and after a step; the other files look at this
    state_changes.py   what changed in its term, role and log
    commits.py         what it committed, and by which quorum
    messages.py        a request from another server arrives
    replies.py         a reply from another server arrives
    requests.py        a client or an administrator asks for something
    commands.py        the same in a state machine's own words, and the answers that clients get
    local_events.py    timers, the disk, crashes and restarts
    paxos_elections.py whose term it is, what a vote carries, and what a new leader chooses
    paxos_logs.py      what changed in a log whose entries can get another term
    paxos_state.py     what a server of Paxos remembers besides Raft's state
    rival_leaders.py   two leaders of one term, whose entries look alike
    pages.py           a class from `as_server`, which may send and save other things than Raft
    own_messages.py    a user's own messages, whose meaning we do not know
    backup.py          a primary and its backup, which need none of Raft's words
    environment.py     steps that concern no server: the network, time and clients
"""
