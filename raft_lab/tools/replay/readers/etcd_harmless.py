"""The warnings of etcd 3.4 to 3.7 that say nothing about a cluster's health.

Warnings that are harmless only during a shutdown, or while a peer is away, are in `symptom_patterns.py` instead.
"""

HARMLESS = {
    # Advice at every start
    r"simple token is not cryptographically signed": "It is advice about the default kind of login tokens.",
    r"Running http and grpc server on single port": "It is advice about the default ports.",
    r"Deprecated '--logger=capnslog' flag is set": "It is advice about the default format of 3.4's log.",
    r"--experimental-[\w-]+ is deprecated": "The flag still works in this version.",
    r"it isn't recommended to use default name": "It is advice about --name.",
    r"'data-dir' was empty; using default|no data-dir provided, using default": "The flag has a default.",
    r"automatically generate certificates": "It only confirms --auto-tls or --peer-auto-tls.",
    r"check file permission.*The recommended permission is": "Other users may read the data directory.",
    r"unrecognized environment variable.*\bETCD_(?:\w+_)?(?:SERVICE_(?:HOST|PORT)|PORT)": (
        "Kubernetes sets these variables for a service that is called etcd."
    ),
    r"the server is already initialized as member before": "etcd 3.4 writes this at every restart.",
    r"Failed to detect (?:storage )?schema version(?:\. Please wait|.*missing term information)"
    r"|failed to update storage version.*missing term information": (
        "A new member of etcd 3.6 has not saved its first term in the database yet."
    ),
    # Connections
    r"(?:established|closed|stopped) TCP streaming connection with remote peer"
    r"|closed an existing TCP streaming connection with peer": (
        "The member opens or closes a connection itself. A lost connection has other words."
    ),
    r'rejected connection .*(?:"error":"EOF"|\(error "EOF")': (
        "A health check opened the TLS port, and closed it without sending anything."
    ),
    r"failed to (?:receive|send) (?:watch|lease keepalive) .*code = Canceled desc = context canceled": (
        "A client ended its own watch or lease."
    ),
}
