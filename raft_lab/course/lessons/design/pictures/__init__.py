"""The claims of lesson 09, and what refutes each."""
