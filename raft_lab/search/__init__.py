"""The engine of `explore`: visit every world that a cluster can reach within given bounds."""
