from .starting import command_of as command_of, program as program
