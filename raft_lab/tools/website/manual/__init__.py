"""The manual on the site: its copy among the readers' files, its pages, their navigation and their search."""
