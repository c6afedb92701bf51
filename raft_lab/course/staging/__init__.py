"""What the scenes of several lessons use to prepare a run, and to tell how it has ended."""
