"""The box office, in which the reader chooses the order of two workers. It works without a kernel."""
