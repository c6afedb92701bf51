"""The files in which we and other tools save histories."""
