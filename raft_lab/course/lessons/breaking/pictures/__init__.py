"""What the scenes of lesson 08 play and draw."""
