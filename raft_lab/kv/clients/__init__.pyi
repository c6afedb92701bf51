from .clients import Clients as Clients
from .process import Pause as Pause, Process as Process, Program as Program
