"""The unmodified control plane of Kubernetes, on an etcd of the lab.

starting.py   `real_kubernetes`, for notebooks; start here
running.py    the API server, two schedulers and the controller manager, with their flags and their kubeconfig
programs.py   finds the programs, and starts each on a leash
download.py   fetches the programs, if the reader runs it
leash.py      ends a program when Python has ended, even if Python was killed
kubectl_notes.py  explains answers of kubectl that look like faults
panel.py      what a notebook shows. Its script is in `tools/serve/control_plane/static/`
story.py      the panel's moves, of which power_cut.py makes the third; advice.py helps when Kubernetes cannot work
sale.py       what kubectl has answered; seat.py follows the seat through the logs
epilogue.py   what the reader does after the last move
picture.py    these facts as a picture; captions.py has them in words
"""
