"""The picture of a store's revisions, with a read and a watch. Its script is in `static/revisions/`."""
