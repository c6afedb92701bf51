from .session import ElectionSession as ElectionSession
from .widget import ElectorsLab as ElectorsLab
