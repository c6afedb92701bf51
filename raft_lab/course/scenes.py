"""The scenes of the lessons: one module for each lesson, and one function for each cell that shows something.

    from raft_lab.course.scenes import start

    start.three_servers()

`dir(scenes)` lists them. A scene sets the stage, so that its cell gives no answer away and needs no earlier cell. Each
call begins afresh. Most scenes return a `Lab`, whose attribute `cluster` lets you continue in code. To read how a scene
is made, put `??` after its name.
"""

from types import ModuleType

from raft_lab.course.folders import lesson_folders

_MODULES = {
    name: (folder, "scenes" if name == folder.path.name else name)
    for folder in lesson_folders()
    for name in folder.outline.get("scenes", [folder.path.name])
}
__all__ = list(_MODULES)


def __getattr__(name: str) -> ModuleType:
    if name not in _MODULES:
        raise AttributeError(f"no lesson has the scenes {name!r}; choose from {', '.join(_MODULES)}")
    folder, module = _MODULES[name]
    return folder.load(module)


def __dir__() -> list[str]:
    return __all__
