from .pen import clip as clip, escaped as escaped
from .plain import text as text
from .still import mimebundle as mimebundle, svg as svg
