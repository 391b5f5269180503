"""The broker and the command line of Vez."""

import os
import sys

command = os.path.join(os.path.dirname(os.path.abspath(__file__)), "home", "bin", "vez")
"""The path of the program ``vez``."""


def main() -> None:
    """Replaces this process with ``vez``, which therefore gets its signals."""
    os.execv(command, [command, *sys.argv[1:]])
