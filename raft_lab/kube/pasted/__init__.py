"""Read what people paste.

`texts` gets the lines out of text and bytes. `documents` finds the JSON and YAML among them, with the help of
`safe_yaml`, and `described` reads the output of `kubectl describe`. `objects` finds the Leases in all of these.
"""
