from .answers import remember as remember, tick as tick
