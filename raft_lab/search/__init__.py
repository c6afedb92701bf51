"""The engine of `explore`: visit every situation that a cluster can reach within given bounds."""
