"""JupyterLab is not told of JupyterLite's kernel, which it cannot load."""

import json
from types import SimpleNamespace

from raft_lab.base.lessons_folder import FOR_JUPYTER
from raft_lab.cli import without_jupyterlite


def test_the_page_loses_only_that_kernel_and_keeps_what_a_hub_adds() -> None:
    settings = {"page_config_hook": lambda _handler, page: page | {"hubUser": "ada"}}
    without_jupyterlite._load_jupyter_server_extension(SimpleNamespace(web_app=SimpleNamespace(settings=settings)))
    page = {"federated_extensions": [{"name": "@jupyterlite/pyodide-kernel-extension"}, {"name": "anywidget"}]}

    assert settings["page_config_hook"](None, page) == {
        "federated_extensions": [{"name": "anywidget"}],
        "hubUser": "ada",
    }


def test_our_settings_enable_the_extension() -> None:
    settings = json.loads((FOR_JUPYTER / "jupyter_server_config.d" / "raft_lab.json").read_bytes())
    assert settings["ServerApp"]["jpserver_extensions"][without_jupyterlite.__name__]
