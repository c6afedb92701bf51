"""Directed runs: scripts that lead into the cases in which a rule of Raft matters.

The capstone's check judges each of their steps. `fuzz` plays them first, and counts only harm.

    directed_run.py   what a directed run is
    directed.py       the directed runs about elections and logs; start here
    wandering.py      random ones, for what no directed run has foreseen
    beyond.py         those that only `fuzz` plays: about snapshots, members, reads and sessions
    moves.py          their longer moves
    restarts.py       ordinary runs, with a restart, an old message or a read after every step
    troubles.py       short ones, after which a cluster must recover by its own timers
    trial.py          the cluster that plays one, and the verbs of the scripts
    harm_trial.py     the same for `fuzz`, in which only harm counts
    floods.py         its limit for servers that never fall silent
    server_step.py    one step of it
    ledger.py         what the servers have promised so far
    promises/         what each step must keep
    continuation.py   continues a run after a mistake, until it does harm
"""
