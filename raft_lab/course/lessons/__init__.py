"""One folder for each lesson. README.md describes their layout."""
