from .widget import Lab as Lab
