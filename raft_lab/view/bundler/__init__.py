"""Join scripts and style sheets, without a build step or Node. `view/assets.py` is the way in.

The bundler has no parser. It knows a few forms, as `deno fmt` writes them, and refuses the others with file and line.

    sources.py    reads a file with all that it imports
    scripts.py    joins scripts into one ES module
    styles.py     joins style sheets, and limits their rules to one kind of widget
"""
