"""How far apart regions are, so that a cluster can be spread over the world: `Timing(regions={"S1": "Tokyo", …})`.

The round trips between regions are the medians that Azure measured in the 30 days before 2 July 2026, published on
https://learn.microsoft.com/azure/networking/azure-network-latency. Its regions are Germany West Central (Frankfurt),
UK South (London), Australia East (Sydney), Japan East (Tokyo) and East US (Virginia). Within a region, the round trip
between its data centers is below 2 ms: https://learn.microsoft.com/azure/reliability/availability-zones-overview.
"""

# Saved runs are repeated with these numbers, so they cannot change.
_ROUND_TRIPS_MS = {
    ("Frankfurt", "London"): 17,
    ("Frankfurt", "Sydney"): 265,
    ("Frankfurt", "Tokyo"): 235,
    ("Frankfurt", "Virginia"): 95,
    ("London", "Sydney"): 260,
    ("London", "Tokyo"): 229,
    ("London", "Virginia"): 79,
    ("Sydney", "Tokyo"): 105,
    ("Sydney", "Virginia"): 203,
    ("Tokyo", "Virginia"): 171,
}
_WITHIN_A_REGION_MS = 1

REGIONS = tuple(sorted({region for pair in _ROUND_TRIPS_MS for region in pair}))


def one_way_us(src: str, dst: str) -> int:
    """Return how long a message takes from one region to another: half of the round trip, in microseconds."""
    round_trip_ms = _WITHIN_A_REGION_MS if src == dst else _ROUND_TRIPS_MS[min(src, dst), max(src, dst)]
    return round_trip_ms * 1000 // 2
