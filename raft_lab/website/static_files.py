"""The site's own scripts and style sheets, which are in `static/`."""


def of_site(name: str) -> str:
    """Return the path by which `view/assets.py` finds one of the site's files, such as "play/play.js"."""
    return f"../../website/static/{name}"
