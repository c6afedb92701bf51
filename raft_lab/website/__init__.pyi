from .publishing import CannotPublish as CannotPublish, build_lite as build_lite, publish as publish
