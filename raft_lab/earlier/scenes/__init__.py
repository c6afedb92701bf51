"""The scenes that only earlier editions show. Each module of `course/scenes/` hands out those of its namesake."""
