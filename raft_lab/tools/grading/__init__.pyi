from .grader import grade as grade, known_names as known_names
