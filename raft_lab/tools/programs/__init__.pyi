from .starting import program as program
