"""How `record_hashicorp.py` starts each program, and how it asks a server whether it leads."""

from __future__ import annotations

import json
from collections.abc import Mapping
from contextlib import closing
from http.client import HTTPConnection
from pathlib import Path
from typing import Any

from replay.record_etcd import MAX_WAIT_S, eventually


def ask(host: str, port: int, path: str, body: dict[str, Any] | None = None, token: str = "") -> dict[str, Any]:
    """Return a server's answer to an HTTP request. It is empty if there is none."""
    with closing(HTTPConnection(host, port, timeout=MAX_WAIT_S)) as connection:
        try:
            method, data = ("PUT", json.dumps(body)) if body else ("GET", None)
            connection.request(method, f"/v1/{path}", data, {"X-Vault-Token": token})
            return json.load(connection.getresponse())
        except (OSError, ValueError):
            return {}


class Library:
    """`hashicorp_server.go`, which writes both formats at once. The other programs are subclasses.

    Args:
        folder: where the servers keep their data.
        form: "text" or "json".
    """

    def __init__(self, folder: Path, form: str) -> None:
        self.folder = folder
        self.writes_json = form == "json"

    def arguments(self, name: str, host: str, listed_hosts: Mapping[str, str]) -> list[str]:
        """Return the command line of a server, and write the files that it needs."""
        voters = ",".join(f"{voter}={listed}:8300" for voter, listed in listed_hosts.items())
        return [f"-name={name}", f"-host={host}", f"-voters={voters}"]

    def after_start(self, hosts: list[str]) -> None:
        """Do what these servers need before they take part in Raft."""

    def term_as_leader(self, host: str) -> int | None:
        """Return the term of a server if it says that it leads."""
        state = self._raft_state(host)
        return int(state["term"]) if state.get("state") == "Leader" else None

    def _raft_state(self, host: str) -> dict[str, str]:
        return ask(host, 4646, "agent/self").get("stats", {}).get("raft", {})

    def _save(self, name: str, settings: dict[str, Any]) -> str:
        (self.folder / name).mkdir(exist_ok=True)
        (self.folder / f"{name}.json").write_text(json.dumps(settings))
        return f"{name}.json"


class Nomad(Library):
    def arguments(self, name: str, host: str, listed_hosts: Mapping[str, str]) -> list[str]:
        join = {"retry_join": [other for other in listed_hosts.values() if other != host], "retry_interval": "1s"}
        settings = {
            "name": name,
            "data_dir": str(self.folder / name),
            "bind_addr": host,
            "advertise": {"http": host, "rpc": host, "serf": host},
            "log_json": self.writes_json,
            "disable_update_check": True,
            "server": {"enabled": True, "bootstrap_expect": len(listed_hosts), "server_join": join},
            "consul": {"auto_advertise": False, "server_auto_join": False, "client_auto_join": False},
        }
        return ["agent", f"-config={self._save(name, settings)}"]


class Consul(Library):
    def arguments(self, name: str, host: str, listed_hosts: Mapping[str, str]) -> list[str]:
        settings = {
            "node_name": name,
            "data_dir": name,
            "bind_addr": host,
            "client_addr": host,
            "log_json": self.writes_json,
            "disable_update_check": True,
            "server": True,
            "bootstrap_expect": len(listed_hosts),
            "retry_join": [other for other in listed_hosts.values() if other != host],
            "retry_interval": "1s",
            "performance": {"raft_multiplier": 1},
        }
        return ["agent", f"-config-file={self._save(name, settings)}"]

    def _raft_state(self, host: str) -> dict[str, str]:
        return ask(host, 8500, "agent/self").get("Stats", {}).get("raft", {})


class Vault(Library):
    _key = _token = ""

    def arguments(self, name: str, host: str, listed_hosts: Mapping[str, str]) -> list[str]:
        first_host = next(iter(listed_hosts.values()))
        join = [{"leader_api_addr": f"http://{first_host}:8200"}]
        settings = {
            "storage": {"raft": {"path": name, "node_id": name, "performance_multiplier": "1", "retry_join": join}},
            "listener": {"tcp": {"address": f"{host}:8200", "tls_disable": True}},
            "api_addr": f"http://{host}:8200",
            "cluster_addr": f"https://{host}:8201",
            "log_format": "json" if self.writes_json else "standard",
            "disable_mlock": True,
        }
        return ["server", f"-config={self._save(name, settings)}"]

    def after_start(self, hosts: list[str]) -> None:
        """Unseal the servers. In a new cluster, wait until all of them may vote."""
        is_new = not self._key
        if is_new:
            eventually(lambda: ask(hosts[0], 8200, "sys/seal-status"))
            secrets = ask(hosts[0], 8200, "sys/init", {"secret_shares": 1, "secret_threshold": 1})
            self._key, self._token = secrets["keys"][0], secrets["root_token"]
        for host in hosts:
            eventually(lambda host=host: self._unseal(host))
        if is_new:
            eventually(lambda: len(self._cluster_state(hosts[0]).get("voters", ())) == len(hosts))

    def _unseal(self, host: str) -> bool:
        return ask(host, 8200, "sys/unseal", {"key": self._key}).get("sealed") is False

    def _cluster_state(self, host: str) -> dict[str, Any]:
        return ask(host, 8200, "sys/storage/raft/autopilot/state", token=self._token).get("data") or {}

    def term_as_leader(self, host: str) -> int | None:
        if not ask(host, 8200, "sys/leader").get("is_self"):
            return None
        state = self._cluster_state(host)
        return state["servers"][state["leader"]]["last_term"] if state.get("leader") else None


PROGRAMS = {"library": Library, "nomad": Nomad, "consul": Consul, "vault": Vault}
