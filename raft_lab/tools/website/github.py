"""Where GitHub publishes a site."""


def address_on_github_pages(repository: str) -> str:
    """Return the address at which GitHub serves a repository's site, or "" if there is no repository."""
    if not repository:
        return ""
    owner, name = repository.split("/")
    host = f"{owner.lower()}.github.io"
    if name.lower() == host:  # the owner's main site
        return f"https://{host}/"
    return f"https://{host}/{name}/"
