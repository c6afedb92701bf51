"""Run kube-apiserver, two kube-schedulers and kube-controller-manager on three of the lab's servers."""

import contextlib
import itertools
import json
import secrets
import shlex
import threading
import time
from collections.abc import Callable
from pathlib import Path
from typing import Literal, NamedTuple

from raft_lab import Cluster, RaftLabError, Server
from raft_lab.base.files import write_whole
from raft_lab.base.terminal import shell_command
from raft_lab.base.words import names
from raft_lab.kv import EtcdError, KVServer, Range
from raft_lab.kv.clients.process import one_request
from raft_lab.one_page.declaration import NAMES
from raft_lab.sim.timing import AS_ETCD
from raft_lab.tools.serve.addresses import HERE, listen, private_folder
from raft_lab.tools.serve.commands import etcdctl
from raft_lab.tools.serve.control_plane.kubectl_notes import note_on
from raft_lab.tools.serve.control_plane.programs import (
    CONTROLLER_MANAGER,
    KUBECONFIG,
    CannotStart,
    Program,
    find_program,
    find_programs,
    how_to_get_them,
)

SCHEDULERS = ("scheduler-a", "scheduler-b")
MAX_ELECTION_S = 30
MAX_BOOT_S = 300
MAX_KUBECTL_S = 20
_POLL_S = 0.5
_REVIVE_S = 5
_OF_A_SHELL = frozenset({"|", "<", ">", ">>", "&&"})
# These are the controllers that tutorials need. Most others look after nodes, clouds and certificates.
_CONTROLLERS = (
    "deployment,replicaset,replicationcontroller,statefulset,daemonset,job,cronjob,ttl-after-finished,disruption,"
    "namespace,garbagecollector,serviceaccount,resourcequota,endpoint,endpointslice,"
    "persistentvolume-binder,pv-protection,pvc-protection"
)

SchedulerState = Literal["leads", "on standby", "killed", "exited"]


class KubectlAnswer(NamedTuple):
    """What kubectl has printed, and whether it has succeeded. `note` is our own explanation of that, or ''."""

    text: str
    succeeded: bool
    note: str = ""


class ControlPlane:
    """The programs and their etcd. Nothing runs before `start`, and nothing after `close`.

    Args:
        server: the class of etcd's servers.
        etcd_port: the first of three TCP ports for etcd, or 0 for any. Without it, etcd has only private sockets.
        all_users: whether these ports also admit the other users of this machine.

    Attributes:
        cluster: etcd's three servers.
        kubeconfig: the file with which kubectl reaches the API server. It exists from `start` to `close`.
        has_controllers: whether kube-controller-manager is installed. If so, it is kept running.

    Raises:
        TypeError: `server` is not a class of etcd's servers.
        ValueError: `etcd_port` is out of range.
        CannotStart: a program is missing, or the engine would have to play a part of a page.
        MissingLibrary: a package is not installed.
    """

    def __init__(self, server: type[Server], etcd_port: int | None = None, all_users: bool = False) -> None:
        _check_is_etcd(server)
        from raft_lab.tools.serve.etcd_api.endpoints import HIGHEST_PORT, check_port  # it needs the extra `serve`

        if etcd_port is not None:
            check_port(etcd_port)
            if etcd_port > HIGHEST_PORT - 2:
                raise CannotStart(f"etcd needs three ports in a row, so the first must be at most {HIGHEST_PORT - 2}.")
        self._etcd_port = etcd_port
        self._all_users = all_users
        self._paths = find_programs()
        self.has_controllers = CONTROLLER_MANAGER in self._paths
        self.cluster = Cluster(3, server=server, timing=AS_ETCD)
        self._closing = contextlib.ExitStack()
        self._lock = threading.Lock()  # so that no program starts while they are closed
        self._programs: dict[str, Program] = {}
        self._closed = threading.Event()
        self._killed: set[str] = set()
        self._numbers = itertools.count(1)
        self.is_open = False

    # Starting and closing

    def start(self, report: Callable[[str], None]) -> None:
        """Start everything, and return when a scheduler leads. `report` is told again and again what we wait for.

        Raises:
            HandlerError: the servers' code has failed.
            RaftLabError: a program has ended, or is not ready in time.
        """
        try:
            sockets = self._serve_etcd()
            self.is_open = True

            self._wait_for_raft(report)
            self._start_api_server(sockets)
            self._wait("kube-apiserver starts", lambda: self.kubectl("get --raw /readyz").succeeded, report)
            for name in SCHEDULERS:
                self.start_scheduler(name)
            if self.has_controllers:
                self._start_controllers()
                threading.Thread(target=self._keep_controllers_alive, name="raft-lab-controllers", daemon=True).start()
            self._wait("two kube-schedulers race for the Lease", lambda: bool(self.leading_schedulers()), report)
        except BaseException:
            self.close()
            raise

    def _serve_etcd(self) -> list[str]:
        """Serve the cluster in a new private folder, and return the URLs of its sockets."""
        from raft_lab.tools.serve.etcd_api.endpoints import etcd
        from raft_lab.tools.serve.etcd_api.private_sockets import private_etcd

        self._folder = Path(self._closing.enter_context(private_folder()))
        sockets = self._closing.enter_context(private_etcd(self.cluster, self._folder))
        self.live = sockets.live
        self._owners_endpoints = sockets
        if self._etcd_port is not None:
            ports = etcd(self.live, port=self._etcd_port, all_users=self._all_users)
            self._owners_endpoints = self._closing.enter_context(ports)
        return list(sockets)

    def _wait_for_raft(self, report: Callable[[str], None]) -> None:
        """Wait until etcd answers a strong read. Otherwise, Kubernetes would get the blame for a faulty Raft."""
        deadline_s = time.monotonic() + MAX_ELECTION_S

        def answers_a_read() -> bool:
            if time.monotonic() > deadline_s:
                lack = "has committed no entry" if self.cluster.leaders else "has no leader"
                raise RaftLabError(f"After {MAX_ELECTION_S} seconds, this Raft {lack}. Does it pass its check?")
            try:
                self.live.run(one_request(Range(b"/")), timeout=1)
            except (EtcdError, TimeoutError):
                return False
            return True

        self._wait("Raft elects a leader", answers_a_read, report)

    def _wait(self, what: str, is_done: Callable[[], bool], report: Callable[[str], None]) -> None:
        deadline_s = time.monotonic() + MAX_BOOT_S
        report(what)
        while not is_done():
            self.check()
            self._check_run(*SCHEDULERS)
            if time.monotonic() > deadline_s:
                raise RaftLabError(f"this step has not ended after {MAX_BOOT_S} seconds: {what}")
            time.sleep(_POLL_S)
            report(what)

    def check(self) -> None:
        """Raise the error that keeps the control plane from working, if there is one."""
        if self.live.trouble is not None:
            raise self.live.trouble
        self._check_run("kube-apiserver")

    def _check_run(self, *names: str) -> None:
        """Raise an error if one of these programs has been started, and has ended."""
        for program in filter(None, map(self._programs.get, names)):
            if not program.is_running:
                before = f"Raft has broken a promise. {self.violation()} Then " if self.violation() else ""
                raise RaftLabError(f"{before}{program.name} has ended. It said: {program.last_words()}")

    def violation(self) -> str:
        """Return the first broken promise of Raft that was noticed, or ''."""
        with self.cluster.lock:
            return next((violation.reason for _, violation in self.cluster.violations), "")

    def close(self) -> None:
        """End all programs, and delete their files. A second call does nothing."""
        with self._lock:
            self.is_open = False
            self._closed.set()
            for program in reversed(self._programs.values()):
                program.kill()
            self._closing.close()

    def _start(self, name: str, command: list[str]) -> Program:
        with self._lock:
            if not self.is_open:
                raise RaftLabError("Kubernetes has been stopped")
            self._programs[name] = Program(name, command, self._folder, owns_folder=name == "kube-apiserver")
            return self._programs[name]

    def _start_api_server(self, etcd_urls: list[str]) -> None:
        self.kubeconfig = self._folder / KUBECONFIG
        with listen(HERE, 0) as probe:
            port = probe.getsockname()[1]
        token = secrets.token_hex()
        certificates = self._folder / "certificates"  # the API server makes them, with a key that can also sign tokens
        tokens = self._folder / "tokens.csv"
        write_whole(tokens, f"{token},student,1,system:masters\n", is_private=True)
        config = _kubeconfig(f"https://{HERE}:{port}", certificates / "apiserver.crt", token)
        write_whole(self.kubeconfig, config, is_private=True)
        flags = {
            "etcd-servers": ",".join(etcd_urls),
            "bind-address": HERE,
            "secure-port": port,
            "advertise-address": HERE,
            "endpoint-reconciler-type": "none",  # it would refuse a loopback address
            "cert-dir": certificates,
            "token-auth-file": tokens,
            "anonymous-auth": "false",
            "service-account-key-file": certificates / "apiserver.key",
            "service-account-signing-key-file": certificates / "apiserver.key",
            "service-account-issuer": f"https://{HERE}",
            "disable-admission-plugins": "ServiceAccount",  # only a controller creates the account that a pod needs
        }
        arguments = [f"--{name}={value}" for name, value in flags.items()]
        self._start("kube-apiserver", [self._paths["kube-apiserver"], *arguments])

    def _command_of(self, component: str) -> list[str]:
        """Return the command for a program that talks to the API server, and opens no port of its own."""
        return [self._paths[component], f"--kubeconfig={self.kubeconfig}", "--secure-port=0"]

    # The controller manager

    def _start_controllers(self) -> None:
        # There is only one copy, so it needs no Lease. With one, it would exit whenever Raft loses its majority.
        flags = ["--leader-elect=false", f"--controllers={_CONTROLLERS}"]
        self._start(CONTROLLER_MANAGER, [*self._command_of(CONTROLLER_MANAGER), *flags])

    def _keep_controllers_alive(self) -> None:
        """Start the controller manager again whenever it has ended. It gives up if etcd is down while it starts."""
        while not self._closed.wait(_REVIVE_S):
            manager = self._programs[CONTROLLER_MANAGER]
            if not manager.is_running:
                manager.kill()  # this closes its pipe
                with contextlib.suppress(RaftLabError, OSError):  # we are closing, or can try again later
                    self._start_controllers()

    def _why_no_controllers(self) -> str:
        if not self.has_controllers:
            return f"It was not installed when Kubernetes started. {how_to_get_them()}"
        manager = self._programs.get(CONTROLLER_MANAGER)
        if manager is None or manager.is_running:
            return ""
        return f"It has ended, and will be started again. It said: {manager.last_words()}"

    # The schedulers

    def start_scheduler(self, name: str) -> None:
        """Start one of the `SCHEDULERS`, unless it is running."""
        if name not in self._programs or not self._programs[name].is_running:
            self.kill_scheduler(name)
            self._start(name, self._command_of("kube-scheduler"))
            self._killed.discard(name)

    def kill_scheduler(self, name: str) -> None:
        """Kill a scheduler, so that it cannot release its Lease."""
        self._killed.add(name)
        if name in self._programs:
            self._programs[name].kill()

    def state_of(self, scheduler: str) -> SchedulerState:
        """Return what a scheduler itself has said. One that loses its Lease exits."""
        if scheduler in self._killed:
            return "killed"
        program = self._programs[scheduler]
        if not program.is_running:
            return "exited"
        return "leads" if program.has_printed(b"successfully acquired lease") else "on standby"

    def leading_schedulers(self) -> list[str]:
        """Return the schedulers that believe that they lead."""
        return [name for name in SCHEDULERS if self.state_of(name) == "leads"]

    # kubectl and etcdctl

    def kubectl(self, line: str, on_output: Callable[[str], None] | None = None) -> KubectlAnswer:
        """Run the real kubectl with the words of this line. No shell reads them.

        Several threads may call this at once.

        Args:
            line: the command. If it begins with `etcdctl`, that program runs instead, on the etcd of this Kubernetes.
            on_output: gets the whole text so far, whenever a command that is still running has printed more.
        """
        try:
            words = shlex.split(line)
        except ValueError as error:
            return KubectlAnswer(f"This line cannot be read: {error}.", False)
        if words[:1] == ["kubectl"]:
            del words[0]
        is_etcdctl = words[:1] == ["etcdctl"]
        if words[:1] == ["edit"] or not _OF_A_SHELL.isdisjoint(words):
            command = self.etcdctl_command() if is_etcdctl else self.kubectl_command()
            return KubectlAnswer(f"There is no shell and no editor here. In a terminal, begin with:\n{command}", False)
        if is_etcdctl:
            return self._etcdctl(words[1:], on_output)
        return self._run([self._paths["kubectl"], *words], on_output)

    def _etcdctl(self, words: list[str], on_output: Callable[[str], None] | None) -> KubectlAnswer:
        path = find_program("etcdctl")
        if path is None:
            return KubectlAnswer("etcdctl is not installed. It is in the package etcd-client or etcd.", False)
        if not words:
            example = "Try `etcdctl get /registry/namespaces --prefix --keys-only`."
            return KubectlAnswer(f"{example} In a terminal, begin with:\n{self.etcdctl_command()}", True)
        if not any(word.startswith("--endpoints") for word in words):
            words = [f"--endpoints={self._owners_endpoints}", *words]
        return self._run([path, *words], on_output)

    def _run(self, command: list[str], on_output: Callable[[str], None] | None) -> KubectlAnswer:
        program = self._start(f"command-{next(self._numbers)}", command)
        code = program.wait(MAX_KUBECTL_S, on_output)
        with self._lock:
            del self._programs[program.name]
            if not self.is_open:
                return KubectlAnswer("", False)
            text = program.output().rstrip()
            note = note_on(text, self._why_no_controllers())
        if code is None:
            name = Path(command[0]).name
            text += f"\n{name} was stopped, because a command may take only {MAX_KUBECTL_S} seconds here."
        return KubectlAnswer(text.lstrip("\n"), code == 0, note)

    def kubectl_command(self, *words: str) -> str:
        """Return a command for a terminal. It has kubectl's whole path, because `.venv` may not be on PATH there."""
        return shell_command(self._paths["kubectl"], "--kubeconfig", self.kubeconfig, *words)

    def etcdctl_command(self, *words: str) -> str:
        """Return a command for a terminal. It names the TCP ports if there are any, and otherwise the sockets."""
        return etcdctl(self._owners_endpoints, *words)

    def interrupt_kubectl(self) -> None:
        """End the commands that are running."""
        with self._lock:
            for name, program in self._programs.items():
                if name.startswith("command-"):
                    program.kill()


def _check_is_etcd(server: object) -> None:
    if not (isinstance(server, type) and issubclass(server, KVServer)):
        raise TypeError(f"Kubernetes needs KVServer, or a page as in as_server(Raft, KVServer), not {server!r:.100}")
    if missing := sorted(NAMES - getattr(server, "handlers", NAMES)):
        raise CannotStart(
            f"Real Kubernetes runs only on a whole page, and yours still lacks {names(missing[:1])}.\n"
            "Finish all five stages, check your page, and run this cell again."
        )


def _kubeconfig(url: str, certificate: Path, token: str) -> str:
    config = {
        "apiVersion": "v1",
        "kind": "Config",
        "current-context": "raft-lab",
        "clusters": [{"name": "raft-lab", "cluster": {"server": url, "certificate-authority": str(certificate)}}],
        "users": [{"name": "student", "user": {"token": token}}],
        "contexts": [{"name": "raft-lab", "context": {"cluster": "raft-lab", "user": "student"}}],
    }
    return json.dumps(config, indent=2)
