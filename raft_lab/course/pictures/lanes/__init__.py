"""The picture of a race: lanes on one time axis, and a handle. Its script is in `course/pictures/static/lanes/`."""
