"""An extension of Jupyter's server that keeps JupyterLite's kernel out of JupyterLab.

The extra `site` installs that kernel among JupyterLab's extensions, where it fails at each load. To disable it is not
enough, because JupyterLab also loads disabled extensions, to list their plugins.
"""

from typing import Any

_KERNEL = "@jupyterlite/pyodide-kernel-extension"
_HOOK = "page_config_hook"


def _jupyter_server_extension_points() -> list[dict[str, str]]:
    return [{"module": __name__}]


def _load_jupyter_server_extension(server: Any) -> None:
    settings = server.web_app.settings
    earlier_hook = settings.get(_HOOK)  # JupyterHub has one

    def without_kernel(handler: object, page: dict[str, Any]) -> dict[str, Any]:
        if earlier_hook:
            page = earlier_hook(handler, page)
        extensions = [extension for extension in page["federated_extensions"] if extension["name"] != _KERNEL]
        return page | {"federated_extensions": extensions}

    settings[_HOOK] = without_kernel
