"""The runs of the questions in `earlier/predictions/`, unless `course/runs/` has them."""
