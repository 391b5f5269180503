"""The modules of the package depend on each other in one direction."""

import ast
from graphlib import TopologicalSorter
from importlib.util import resolve_name
from pathlib import Path

import vez

ROOT = Path(vez.__file__).parent
MODULES = {
    ".".join(file.relative_to(ROOT.parent).with_suffix("").parts).removesuffix(".__init__"): file
    for file in ROOT.rglob("*.py")
}


def imports(file):
    """Includes the imports in functions and under TYPE_CHECKING."""
    package = ".".join(file.parent.relative_to(ROOT.parent).parts)
    for node in ast.walk(ast.parse(file.read_bytes())):
        if isinstance(node, ast.Import):
            yield from (each.name for each in node.names)
        elif isinstance(node, ast.ImportFrom):
            source = resolve_name("." * node.level + (node.module or ""), package)
            yield from (name if (name := f"{source}.{each.name}") in MODULES else source for each in node.names)


def test_has_no_import_cycles():
    graph = {name: set(imports(file)) for name, file in MODULES.items()}
    assert "vez._client" in graph["vez"]
    TopologicalSorter(graph).prepare()  # Raises CycleError, which lists the modules of a cycle.
