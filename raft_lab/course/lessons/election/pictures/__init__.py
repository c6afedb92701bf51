"""The scenes with lanes. In each file, `play` makes one real run, `draw` describes it, and `scene` has all runs."""
