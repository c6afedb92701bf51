from .session import LIKELY as LIKELY, MOST_UNREAD as MOST_UNREAD, REST as REST, LabSession as LabSession
from .widget import Lab as Lab
