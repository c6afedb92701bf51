from .clients import Clients as Clients, clients_of as clients_of
from .process import Pause as Pause, Process as Process, Program as Program
