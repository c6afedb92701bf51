"""The kinds of pictures that several lessons share. Their scripts are in `static/`."""
