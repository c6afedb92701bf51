from .exercise import (
    SAFETY as SAFETY,
    WALKING as WALKING,
    Exercise as Exercise,
    Goal as Goal,
    Looked as Looked,
    Opening as Opening,
    StartingPoint as StartingPoint,
    opened_by_raft as opened_by_raft,
)
