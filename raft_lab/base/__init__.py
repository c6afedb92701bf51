"""The lowest layer: values, errors, files, words and terminal commands, which every other folder uses."""
