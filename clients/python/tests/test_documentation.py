"""Follows the README, the tutorial and the guide to testing. GuideExamplesIT runs the other guides."""

import os
import re
import shlex
import signal
import sys
from pathlib import Path

import pytest
from harness import Program, wait_until

ROOT = Path(__file__).parents[3]
BLOCK = re.compile(r"^```(\w*)\n((?s:.*?))^```$|((?:^ {4}.+\n)+)", re.MULTILINE)


@pytest.fixture
def start(vez_broker, tmp_path):
    """Starts a command line in an empty folder, with an empty broker."""
    vez = os.environ.get("VEZ") or str(Path(sys.executable).with_name("vez"))
    commands = {"python": [sys.executable], "pytest": [sys.executable, "-m", "pytest"], "vez": [vez]}
    programs = []

    def start(line):
        name, *arguments = shlex.split(line)
        # Python would not notice that a module has changed within the same second.
        environment = {**os.environ, "PYTHONUNBUFFERED": "1", "PYTHONDONTWRITEBYTECODE": "1"}
        programs.append(Program(commands[name] + arguments, tmp_path, environment))
        return programs[-1]

    yield start
    for each in programs:
        each.process.kill()
        each.process.wait()


def follow(page, start, folder):
    """Returns the output of each command, by its first use.

    A block that begins with a file name is saved. An indented block has commands, and a block of text has lines that
    the worker prints. Shell blocks install Vez and start the broker, which `check` and the fixtures have done.
    """
    programs, worker = {}, None
    for language, content, commands in BLOCK.findall((ROOT / page).read_text()):
        if language in ("python", "lua"):
            (folder / content.split()[1]).write_text(content)
        elif language == "text":
            for line in content.splitlines():
                worker.await_output(line)
        else:
            assert language in ("sh", "js", "go", "java") or commands, content
        for line in map(str.strip, commands.splitlines()):
            if line == "python worker.py":
                if worker:
                    worker.process.send_signal(signal.SIGINT)
                    worker.finish()
                program = worker = start(line)
                wait_until(lambda: re.search(r"Workers: +1", start("vez queue inspect reports").finish()))
            else:
                program = start(line)
                program.finish()
            programs.setdefault(line, program)
    return {line: program.output for line, program in programs.items()}


def test_tenants_of_the_readme_take_turns(start, tmp_path):
    (sample,) = re.findall("```python\n(.*?)```", (ROOT / "README.md").read_text(), re.DOTALL)
    (tmp_path / "sample.py").write_text(sample)
    program = start("python sample.py")
    program.await_output("acme 2\n")
    assert program.output.startswith("acme 0\nzenith 0\nacme 1\nacme 2\n")


def test_tutorial(start, tmp_path):
    output = follow("docs/getting-started/tutorial.md", start, tmp_path)
    assert re.findall("acme|zenith", output["python worker.py"])[:4].count("zenith") == 2
    assert "initech" in output["vez queue peek reports.dlq"]
    assert "2 passed" in output["pytest"]


def test_page_on_testing(start, tmp_path):
    assert "3 passed" in follow("docs/guides/testing.md", start, tmp_path)["pytest"]
