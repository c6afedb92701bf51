"""Let Python report what code does, even if a debugger's prompt has called that code.

A debugger's prompt runs inside a trace function, and there, Python reports nothing to any tool. So nothing would stop
an endless handler.
"""

import sys
from collections.abc import Callable
from typing import Any

_DEBUGGER = sys.monitoring.DEBUGGER_ID
_EVENTS = [
    event
    for name, event in vars(sys.monitoring.events).items()
    if name != "NO_EVENTS" and not (name == "BRANCH" and hasattr(sys.monitoring.events, "BRANCH_LEFT"))
]
"""Since Python 3.14, BRANCH is only another name for two other events."""


def call_past_the_debugger(call: Callable[..., Any], *arguments: Any) -> Any:
    """Make a call with reports turned on. The debugger gets none of them, or it would open a second prompt."""
    trace_function = sys.gettrace()
    sys.settrace(None)
    callbacks = {event: sys.monitoring.register_callback(_DEBUGGER, event, None) for event in _EVENTS}
    try:
        return sys.call_tracing(call, arguments)
    finally:
        for event, callback in callbacks.items():
            sys.monitoring.register_callback(_DEBUGGER, event, callback)
        sys.settrace(trace_function)
