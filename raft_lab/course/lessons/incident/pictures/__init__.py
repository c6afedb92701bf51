"""What the scenes of lesson 10 play and draw."""
