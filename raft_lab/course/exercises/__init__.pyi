from .exercise import Exercise as Exercise, Goal as Goal, Opening as Opening, StartingPoint as StartingPoint
