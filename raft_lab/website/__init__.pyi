from .errors import CannotPublish as CannotPublish
from .jupyterlite import build_lite as build_lite
from .publishing import publish as publish
