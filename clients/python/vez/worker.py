"""Runs a worker in supervised processes: ``python -m vez.worker app:main --processes 4``.

Each process imports the module, and calls the function without arguments. The function may be ``async def``. It must
call ``consume`` and then ``run`` on a client. A process is replaced if it dies, if a handler hangs, or at a limit.

The exit status is 0 after SIGTERM or Ctrl-C, 1 if the worker cannot start, and 2 for invalid arguments.
"""

from __future__ import annotations

import pkgutil
import re
import sys
from argparse import ArgumentParser

from . import _child, _supervisor


def _main() -> int:
    parser = ArgumentParser(prog="python -m vez.worker", description="Runs a worker in supervised processes.")
    parser.add_argument("main", metavar="MODULE:FUNCTION", help="a function that calls consume() and run()")
    _supervisor.add_arguments(parser)
    options = parser.parse_args()
    if not re.fullmatch(r"[\w.]+:[\w.]+", options.main):
        parser.error(f"expected a module and a function, such as app:main, not {options.main!r}")
    if not _supervisor.IS_SUPPORTED:
        parser.error("supervised processes require Linux or macOS. Call the function from a script instead")
    _child.run_if_child(lambda: pkgutil.resolve_name(options.main))
    # Python 3.9 does not keep the interpreter's own options.
    arguments = sys.orig_argv[1:] if sys.version_info >= (3, 10) else ["-m", "vez.worker", *sys.argv[1:]]
    try:
        return _supervisor.supervise(
            [sys.executable, *arguments], options.processes, options.max_jobs, options.max_memory
        )
    except ValueError as error:
        parser.error(str(error))


if __name__ == "__main__":
    sys.exit(_main())
