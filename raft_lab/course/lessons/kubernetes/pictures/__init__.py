"""What the scenes of lesson 07 play and draw."""
