"""What the scenes of lesson 11 play and draw."""
