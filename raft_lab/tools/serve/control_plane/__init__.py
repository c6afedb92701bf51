"""The unmodified control plane of Kubernetes, on an etcd of the lab.

starting.py   `real_kubernetes`, for notebooks; start here
running.py    the API server and two schedulers, with their flags and their kubeconfig
programs.py   finds the programs, and starts each on a leash
leash.py      ends a program when Python has ended, even if Python was killed
panel.py      what a notebook shows. Its script is in `view/static/control_plane/`
story.py      the panel's moves; search.py finds a write in the logs
"""
