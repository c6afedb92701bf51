"""The ground floor: values, errors, files, words and terminal commands, which every other folder uses."""
