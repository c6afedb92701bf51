from . import scenarios as scenarios
from .api.dispatch import perform as perform
from .api.errors import ApiError as ApiError
from .api.requests import (
    Create as Create,
    Delete as Delete,
    Get as Get,
    List as List,
    Patch as Patch,
    Update as Update,
    Watch as Watch,
)
from .api.watch import events as events
from .election.settings import Settings as Settings
from .explain import explain as explain
from .lease_tool import lease_report as lease_report
from .pods.electors import Electors as Electors
from .pods.network import Faults as Faults
from .search.answer import can_two_work as can_two_work
from .trials import lease_trial as lease_trial
