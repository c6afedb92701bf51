from .catalog import all_declared as all_declared, declared as declared, modules as modules
