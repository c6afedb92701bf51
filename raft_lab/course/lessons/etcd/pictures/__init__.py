"""What the scenes of lesson 06 play and draw."""
