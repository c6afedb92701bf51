from .widget import ElectorsLab as ElectorsLab
