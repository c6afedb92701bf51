from .catalog import declared as declared, modules as modules
