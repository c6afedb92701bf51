from .dispatch import answer as answer, bootstrap as bootstrap, perform as perform
