"""What the scenes of lesson 14 play and draw."""
