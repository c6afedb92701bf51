"""What the scenes of lesson 05 play and draw."""
