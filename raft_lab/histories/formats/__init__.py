"""The files in which we and other tools save histories.

`history_files.py` opens a file and recognizes its format. Each format has a module that describes it: `own_json.py`,
`jepsen.py`, `porcupine.py` and `etcd_requests.py`. The readers return operations; `History.load` builds the history.
"""
