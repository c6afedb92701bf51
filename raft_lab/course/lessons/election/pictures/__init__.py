"""What the scenes of lesson 01 play and draw."""
