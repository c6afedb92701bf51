"""What the scenes of lesson 02 play and draw."""
