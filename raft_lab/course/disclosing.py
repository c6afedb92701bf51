"""Tell `guard/tracing` how the running notebook shows our answers. Importing the course must stay quick."""

from raft_lab.guard.tracing.disclosure import Disclosure


def disclosure_of(method: str) -> Disclosure:
    """Return how to show one of our methods that solve a task."""
    from raft_lab.course.exercises.withholding import disclosure_in_a_notebook  # only a trace needs it

    return disclosure_in_a_notebook(method)
