"""etcd's service Cluster: members are added, removed and promoted by joint consensus."""

# ruff: noqa: N802 - the methods have their names in etcd's protocol

import re
from collections.abc import Callable, Iterable
from typing import Any
from urllib.parse import urlsplit

from raft_lab import ActionRefused, Configuration
from raft_lab.kv.clients.forwarding import reaches
from raft_lab.kv.protocol import wire
from raft_lab.kv.protocol.errors import EtcdError, server_error
from raft_lab.raft import Leader, State
from raft_lab.raft.omissions import CHANGES_OF_MEMBERS
from raft_lab.sim.actions import Boot, Crash, Reconfigure
from raft_lab.tools.serve.etcd_api.member import UNHEALTHY
from raft_lab.tools.serve.etcd_api.service import Service

MEMBER_NOT_FOUND = server_error("NOT_FOUND", "member not found")
BAD_URLS = server_error("INVALID_ARGUMENT", "given member URLs are invalid")
PEERS_EXIST = server_error("FAILED_PRECONDITION", "Peer URLs already exists")
TOO_MANY_LEARNERS = server_error("FAILED_PRECONDITION", "too many learner members in cluster")
NOT_A_LEARNER = server_error("FAILED_PRECONDITION", "can only promote a learner member")
NOT_IN_SYNC = server_error("FAILED_PRECONDITION", "can only promote a learner member which is in sync with leader")
NOT_ENOUGH_STARTED = server_error("UNKNOWN", "re-configuration failed due to not enough started members")

STOPS_AFTER_SECONDS = 0.05  # a member that has removed itself stays up this long, to send its response
CAUGHT_UP_SHARE = 0.9  # etcd promotes a learner that has this share of the leader's log

Change = Callable[[State, str], Reconfigure]
"""Takes the leader's state and a member's name, and returns the action that changes the member's role."""


def _add_learner(leader: State, name: str) -> Reconfigure:
    old = leader.configuration
    return Reconfigure(leader.id, voters=old.voters, learners=old.learners | {name})


def _promote(leader: State, name: str) -> Reconfigure:
    old = leader.configuration
    return Reconfigure(leader.id, voters=old.voters | {name}, learners=old.learners - {name})


def _remove(leader: State, name: str) -> Reconfigure:
    old = leader.configuration
    return Reconfigure(leader.id, voters=old.voters - {name}, learners=old.learners - {name})


class ClusterService(Service):
    """Lists and changes the members."""

    name = "Cluster"

    async def MemberList(self, message: Any) -> Any:
        """Return all members."""
        if message.linearizable:
            await self.member.confirm_with_majority()
        return self._with_members("MemberListResponse", self.member.state.configuration)

    async def MemberAdd(self, message: Any) -> Any:
        """Add a member. The lab starts its server at once, and even a future voter first catches up as a learner."""
        self.member.refuse_if_left_out(CHANGES_OF_MEMBERS)
        urls = _peer_urls(message)
        configuration = self._leader.configuration
        if not all(map(self._leader_reaches, configuration.voters)):
            raise UNHEALTHY  # etcd's strict reconfiguration check
        self._refuse_taken_urls(urls, configuration.members)
        if message.isLearner and configuration.learners:
            raise TOO_MANY_LEARNERS

        name = self._start_new_server(urls)
        configuration = await self._change(_add_learner, name)
        if not message.isLearner:
            await self.member.wait_until(lambda: self._has_caught_up(name))
            configuration = await self._change(_promote, name)

        return self._member_add_response(name, configuration)

    async def MemberRemove(self, message: Any) -> Any:
        """Remove a member, and stop its server. Otherwise it would disturb the others (dissertation, section 4.2.3)."""
        self.member.refuse_if_left_out(CHANGES_OF_MEMBERS)
        name = self._name_of(message.ID)
        voters = self._leader.configuration.voters
        if name in voters:
            self._check_can_continue_with(voters - {name})
        configuration = await self._change(_remove, name)
        if name == self.member.name:
            self.live.loop.call_later(STOPS_AFTER_SECONDS, self._stop_server, name)
        else:
            self._stop_server(name)
        return self._with_members("MemberRemoveResponse", configuration)

    async def MemberUpdate(self, message: Any) -> Any:
        """Change a member's peer URLs. They have no effect here, since all servers run in one process."""
        urls = _peer_urls(message)
        await self.member.confirm_with_majority()  # in etcd, this change needs a majority
        name = self._name_of(message.ID)
        others = [other for other in self._leader.configuration.members if other != name]
        self._refuse_taken_urls(urls, others)
        self.directory.peer_urls[name] = urls
        await self.member.confirm_with_majority()  # every answer waits for the disk, so after this the URLs are saved
        return self._with_members("MemberUpdateResponse", self.member.state.configuration)

    async def MemberPromote(self, message: Any) -> Any:
        """Turn a learner that has caught up into a voter."""
        self.member.refuse_if_left_out(CHANGES_OF_MEMBERS)
        name = self._name_of(message.ID)
        if name not in self._leader.configuration.learners:
            raise NOT_A_LEARNER
        if not self._has_caught_up(name) or not self._leader_reaches(name):
            raise NOT_IN_SYNC
        configuration = await self._change(_promote, name)
        return self._with_members("MemberPromoteResponse", configuration)

    # --- Changes ---

    async def _change(self, change: Change, name: str) -> Configuration:
        """Change a member's role, wait until that is committed, and return the new configuration."""
        action = await self.member.ask_leader(lambda leader: change(leader, name), if_refused=NOT_IN_SYNC)
        configuration = Configuration(action.voters, learners=action.learners)
        await self.member.wait_until(lambda: self._is_committed(configuration))
        return configuration

    def _is_committed(self, configuration: Configuration) -> bool:
        """Return whether a running server uses this configuration, and knows that its entry is committed."""
        world = self.live.world
        running = (state for name, state in world.servers.items() if name not in world.crashed)
        return any(
            state.configuration == configuration and state.log.configuration_index <= state.commit_index
            for state in running
        )

    def _start_new_server(self, peer_urls: tuple[str, ...]) -> str:
        """Start a server with the next number, and return its name."""
        cluster = self.live.cluster
        numbers = [int(name[1:]) for name in cluster.servers if re.fullmatch(r"S\d{1,6}", name)]
        name = f"S{max(numbers, default=0) + 1}"
        self.directory.peer_urls[name] = peer_urls
        try:
            with cluster.lock:
                cluster.perform(Boot(name))
        except ActionRefused as refusal:
            raise EtcdError("RESOURCE_EXHAUSTED", f"raft_lab: {refusal}") from None
        return name

    def _stop_server(self, name: str) -> None:
        cluster = self.live.cluster
        with cluster.lock:
            is_still_live = cluster.driver is not None
            if is_still_live and name not in cluster.world.crashed:
                cluster.perform(Crash(name))

    # --- Checks ---

    @property
    def _leader(self) -> State:
        """The leader that this member can reach, as far as clients may know it."""
        return self.member.leader_in(self.live.world)

    def _leader_reaches(self, name: str) -> bool:
        return reaches(self.live.world, self._leader.id, name)

    def _name_of(self, member_id: int) -> str:
        name = self.directory.name_of(member_id)
        if name is None or name not in self._leader.configuration.members:
            raise MEMBER_NOT_FOUND
        return name

    def _refuse_taken_urls(self, urls: tuple[str, ...], members: Iterable[str]) -> None:
        for name in members:
            if any(url in urls for url in self.directory.peers_of(name)):
                raise PEERS_EXIST

    def _check_can_continue_with(self, voters: frozenset[str]) -> None:
        """Check that the leader can reach a majority of the voters that would remain."""
        if not voters:
            raise NOT_ENOUGH_STARTED
        reachable = [name for name in voters if self._leader_reaches(name)]
        if len(reachable) <= len(voters) / 2:
            raise UNHEALTHY

    def _has_caught_up(self, name: str) -> bool:
        """Return whether a member has caught up with the latest leader once, and still has most of its log."""
        leaders = [state for state in self.live.world.servers.values() if state.is_leader]
        if not leaders:
            return False
        leader = max(leaders, key=lambda state: state.current_term)
        assert isinstance(leader.role, Leader)
        progress = leader.role.progress.get(name)
        if progress is None or progress.rounds == 0:  # it has not finished a round of catching up yet
            return False
        return progress.match_index >= CAUGHT_UP_SHARE * leader.log.last_index

    # --- Responses ---

    def _with_members(self, message_name: str, configuration: Configuration) -> Any:
        """Return a response that lists all members, sorted by id. As in etcd, its header has no revision."""
        names = sorted(configuration.voters | configuration.learners, key=self.directory.id_of)
        members = [self._member_message(name, is_learner=name in configuration.learners) for name in names]
        return self.response(message_name, revision=0, members=members)

    def _member_add_response(self, new_name: str, configuration: Configuration) -> Any:
        """List the members, and the new one once more. In etcd, it has not started yet, so it has no name or URL."""
        response = self._with_members("MemberAddResponse", configuration)
        new_id = self.directory.id_of(new_name)
        for member in response.members:
            if new_id == member.ID:
                member.name = ""
                del member.clientURLs[:]
                response.member.CopyFrom(member)
        return response

    def _member_message(self, name: str, is_learner: bool) -> Any:
        directory = self.directory
        message_class = wire.message_class("Member")
        message = message_class(ID=directory.id_of(name), peerURLs=directory.peers_of(name), isLearner=is_learner)
        if name in directory.client_urls:  # etcd learns a member's name and address only when the member starts
            message.name = name
            message.clientURLs.append(directory.client_urls[name])
        return message


def _peer_urls(message: Any) -> tuple[str, ...]:
    """Return the peer URLs in a request, and check that they are valid."""
    urls = tuple(message.peerURLs)
    if not urls or not all(map(_is_valid_peer_url, urls)):
        raise BAD_URLS
    return urls


def _is_valid_peer_url(url: str) -> bool:
    try:
        parts = urlsplit(url)
        return parts.scheme in ("http", "https", "unix", "unixs") and bool(parts.hostname) and bool(parts.port)
    except ValueError:
        return False
