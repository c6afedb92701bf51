"""Run the real kubectl."""

import os
import re
import shlex
import subprocess

import needs


class Kubectl:
    """Run kubectl against an API, with its own home and cache."""

    def __init__(self, k8s, home):
        self.binary = needs.program("kubectl")
        self.home = home
        self.env = {"PATH": os.environ["PATH"], "HOME": str(home), "KUBECONFIG": str(k8s.kubeconfig), "TZ": "UTC"}

    def start(self, words):
        pipes = {"stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
        return subprocess.Popen([self.binary, *shlex.split(words)], env=self.env, cwd=self.home, text=True, **pipes)

    def __call__(self, words, **env):
        """What it prints, and after that its exit code if it is not 0."""
        done = subprocess.run(
            [self.binary, *shlex.split(words)], env={**self.env, **env}, cwd=self.home,
            capture_output=True, text=True, timeout=120,
        )  # fmt: skip
        return done.stdout + done.stderr + (f"exit code {done.returncode}\n" if done.returncode else "")


def session(path):
    """Return the commands of a session file, each with its expected output."""
    for part in path.read_text(encoding="utf-8").split("$ kubectl ")[1:]:
        words, _, expected = part.partition("\n")
        yield words, expected


def fits(said, expected):
    """Check a text against a pattern. "…" stands for anything in a line, and a line with only "…" for any lines.

    Empty lines are ignored, since versions of kubectl place them differently.
    """
    said, expected = without_empty_lines(said), without_empty_lines(expected)
    pattern = re.escape(expected).replace(re.escape("\n…"), r"(?:\n.*)*").replace("…", r"[^\n]*")
    return re.fullmatch(pattern, said) is not None


def without_empty_lines(text):
    return "\n".join(line.rstrip() for line in text.splitlines() if line.strip())
