"""The side tools. They use the core, and the core works without them.

replay/    runs of other Raft programs, and of etcd, Consul, Nomad and Vault, read from their logs
lease/     the report for someone whose controller lost its Kubernetes lease
programs/  servers that are programs in any language, and the levels that test them
serve/     running clusters that etcdctl, kubectl and client libraries can reach
grading/   a class's submissions and grades, and the sandbox in which answers run
website/   the site on which lessons run in a browser
archives/  the readers of zip and tar files, which the other tools share
layout/    how the reports of `replay` and `lease` look, in a terminal and in a notebook
"""
