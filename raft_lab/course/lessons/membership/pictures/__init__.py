"""What the scenes of lesson 04 play and draw."""
