from .errors import CannotPublish as CannotPublish
from .publishing import publish as publish
from .python.jupyterlite import build_lite as build_lite
