"""The JupyterLab of `raft-lab lessons` passes on a kernel's messages without Nagle's algorithm."""

import contextlib
import json
import sys
from pathlib import Path

import pytest
import websocket

from browser.jupyter import own_env, serving
from raft_lab.cli.jupyterlab import jupyterlab_environment

pytestmark = pytest.mark.slow

REPORT_SOCKET_OPTION = """
import socket
from jupyter_server.services.kernels.connection.channels import ZMQChannelsWebsocketConnection

class UsersOwnConnection(ZMQChannelsWebsocketConnection):
    def connect(self):
        to_browser = self.websocket_handler.ws_connection.stream.socket
        has_no_delay = bool(to_browser.getsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY))
        self.websocket_handler.write_message({"no_delay": has_no_delay})
        return super().connect()

c.ServerApp.kernel_websocket_connection_class = UsersOwnConnection
"""


def test_the_socket_to_the_browser_has_no_delay_and_the_users_own_settings_stay(tmp_path: Path) -> None:
    environment = own_env(tmp_path) | {"JUPYTER_CONFIG_PATH": jupyterlab_environment()["JUPYTER_CONFIG_PATH"]}
    settings = Path(environment["JUPYTER_CONFIG_DIR"], "jupyter_server_config.py")
    settings.parent.mkdir()
    settings.write_text(REPORT_SOCKET_OPTION, encoding="utf-8")

    with serving(Path(sys.executable), tmp_path, environment, tmp_path / "jupyterlab.log") as jupyter:
        kernel = jupyter.ask("/api/kernels", "POST")["id"]
        address = f"{jupyter.url.replace('http', 'ws', 1)}/api/kernels/{kernel}/channels"
        with contextlib.closing(websocket.create_connection(address, timeout=60)) as connection:
            assert json.loads(connection.recv()) == {"no_delay": True}
