"""The report for someone who lost a lease.

`sources` collects what the user gave, with the help of `texts`, `durations`, `configuration` and `guesses`. For a log,
`pod_logs` finds each pod's lines, `quoting` takes out their words, `story` counts them, `story_sections` chooses what
to show, and `notes` explains it.

For the settings, `figures` computes outages and takeovers, `report` adds the answers of `can_two_work`, and `verdicts`
says which of them hold without assumptions. `tools/layout/` prints it all.
"""

import lazy_loader

__getattr__, __dir__, __all__ = lazy_loader.attach_stub(__name__, __file__)
