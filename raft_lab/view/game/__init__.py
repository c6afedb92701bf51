"""The picture and the controls of the game "Sell seat 14 twice". Its rules are in `raft_lab.game`.

`session.py` answers the browser's requests on any host, and `widget.py` is the host in a notebook. The scripts are in
`static/game/`, where `types.d.ts` describes all JSON.
"""
