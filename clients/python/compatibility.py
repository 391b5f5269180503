"""Reports breaking changes of the public API, for dist/tools/compatibility: ``compatibility.py OLD NEW`` (folders)."""

import re
import sys

import griffe

# Generated code, which buf checks, and constructors that only the client calls.
INTERNAL = re.compile(r"^vez\._proto\.|\.(Admin|(Async)?Consumer|(Async|Job)?Batch|Job)\.__init__$")

old, new = (griffe.load("vez", search_paths=[folder], try_relative_path=False) for folder in sys.argv[1:])
changes = [change for change in griffe.find_breaking_changes(old, new) if not INTERNAL.search(change.obj.path)]
sys.exit("\n".join(change.explain() for change in changes) or None)
