"""What the scenes of lesson 03 play and draw."""
