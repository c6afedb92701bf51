"""Long histories of one register, beside Porcupine."""
