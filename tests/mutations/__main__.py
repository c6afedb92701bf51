"""Mutation testing: plant random bugs, one at a time, and see whether the quick suite notices them.

    python -m mutations --seed 1

This works in a copy of the checkout, and needs Linux or macOS. For each bug, it first runs the
tests that reach its line, and then the whole suite. A bug that survives may also change nothing: a person must judge.
"""

import argparse
import hashlib
import json
import os
import random
import re
import resource
import shutil
import subprocess
import sys
import tempfile
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from mutations.bugs import Bug, bugs_in
from suites import may_have_quick_tests

ROOT = Path(__file__).parents[2]
FOLDERS = ("raft", "sim", "kv", "kube")
CACHE = ROOT / ".pytest_cache" / "times-and-lines"
PYTEST = (sys.executable, "-m", "pytest", "--suite=quick", "-n0", "-q", "--tb=no", "-o", "pythonpath=. tests")
WITH_PLUGIN = (*PYTEST, "-p", "mutations.plugin")
SECONDS_TO_COLLECT = 0.1
MAX_MEMORY = 8 << 30
MIN_SECONDS, SLOWDOWN = 15, 4  # a run with a bug that takes longer than this has met an endless loop


class Checkout:
    """A copy of the repository, in which bugs are planted."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        shutil.copytree(ROOT, folder, ignore=shutil.ignore_patterns(".venv*", ".*_cache", "my-lessons"), symlinks=True)
        os.environ["PYTHONPATH"] = str(folder)  # for the processes that tests start
        self._costs = Counter()  # the seconds of each file, so that cheap files run first
        self._lines = {}
        for test, seconds, lines in self._lines_of_tests():
            self._costs[test.partition("::")[0]] += seconds
            self._lines[test] = lines

    def catcher_of(self, bug: Bug, tries_whole_suite: bool) -> str:
        """Return the first test that fails with this bug, or '' if none does."""
        reaching = [test for test, lines in self._lines.items() if not lines.get(bug.file, set()).isdisjoint(bug.lines)]
        own_folder = f"tests/{bug.file.split('/')[1]}/"
        near = [test for test in reaching or self._lines if test.startswith(own_folder)]
        far = [test for test in reaching if not test.startswith(own_folder)]
        with self._planted(bug):
            catcher = self._first_failure(near) or self._first_failure(far)
            if catcher or not tries_whole_suite:
                return catcher
            return self._run(PYTEST, sum(self._costs.values()))

    @contextmanager
    def _planted(self, bug: Bug) -> Iterator[None]:
        file = self.folder / bug.file
        source = file.read_text(encoding="utf-8")

        def write(text: str) -> None:
            file.write_text(text, encoding="utf-8")
            for compiled in file.parent.glob(f"__pycache__/{file.stem}.*"):  # its time stamp is too coarse
                compiled.unlink()

        write(bug.planted_in(source))
        try:
            yield
        finally:
            write(source)

    def _first_failure(self, tests: list[str]) -> str:
        if not tests:
            return ""
        files = sorted({test.partition("::")[0] for test in tests}, key=lambda file: (self._costs[file], file))
        chosen = self.folder.with_name("chosen.json")
        chosen.write_text(json.dumps(tests), encoding="utf-8")
        seconds = sum(self._costs[file] + SECONDS_TO_COLLECT for file in files)
        return self._run((*WITH_PLUGIN, f"--only-from={chosen}", *files), seconds)

    def _run(self, command: tuple[str, ...], usual_seconds: float) -> str:
        seconds = int(MIN_SECONDS + SLOWDOWN * usual_seconds)

        def limit() -> None:
            resource.setrlimit(resource.RLIMIT_CPU, (seconds, seconds))
            resource.setrlimit(resource.RLIMIT_DATA, (MAX_MEMORY, MAX_MEMORY))

        try:
            done = subprocess.run(
                [*command, "-x"],
                cwd=self.folder,
                capture_output=True,
                text=True,
                preexec_fn=limit,
                timeout=20 * seconds,
            )
        except subprocess.TimeoutExpired:
            return "a test that hangs"
        if done.returncode in (0, 5):  # 5 means that no test was chosen
            return ""
        failure = re.search(r"^(?:FAILED|ERROR) (.{1,150})", done.stdout, re.MULTILINE)
        return failure[1] if failure else f"pytest, which ends with {done.returncode}"

    def _lines_of_tests(self) -> Iterator[tuple[str, float, dict[str, set[int]]]]:
        """Yield each quick test with its time and its lines. Only files that have changed are recorded again."""
        sources = [file for folder in FOLDERS for file in sorted((ROOT / "raft_lab" / folder).rglob("*.py"))]
        code = hashlib.sha256(b"".join(map(Path.read_bytes, sources))).digest()
        files = filter(may_have_quick_tests, sorted(ROOT.glob("tests/**/test_*.py")))
        records = {
            file: CACHE / hashlib.sha256(code + file.encode() + (ROOT / file).read_bytes()).hexdigest()
            for file in (path.relative_to(ROOT).as_posix() for path in files)
        }
        if missing := [file for file, record in records.items() if not record.exists()]:
            output = self.folder.with_name("lines.jsonl")
            output.touch()
            if subprocess.call([*WITH_PLUGIN, f"--lines-into={output}", *missing], cwd=self.folder) not in (0, 5):
                sys.exit("The quick tests fail even without a planted bug.")
            lines = output.read_text(encoding="utf-8").splitlines(keepends=True)
            CACHE.mkdir(parents=True, exist_ok=True)
            for file in missing:
                records[file].write_text("".join(line for line in lines if line.startswith(f'["{file}::')), "utf-8")
        for record in records.values():
            for test, seconds, lines_by_file in map(json.loads, record.read_text(encoding="utf-8").splitlines()):
                yield test, seconds, {file: set(numbers) for file, numbers in lines_by_file.items()}


def shuffled_bugs(place: str, seed: int) -> list[Bug]:
    """Return the bugs of a file or a folder, whose path may begin with `raft_lab/`. Stop if it has none."""
    package = ROOT.resolve() / "raft_lab"
    path = (package / place.removeprefix("raft_lab/")).resolve()
    is_measured = any(path.is_relative_to(package / folder) for folder in FOLDERS)
    bugs = bugs_in(path, package.parent) if is_measured and path.suffix in ("", ".py") else []
    if not bugs:
        sys.exit(f"No bug can be planted in {place!r}. Name one of {', '.join(FOLDERS)}, or Python code in it.")
    random.Random(seed).shuffle(bugs)
    return bugs


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("places", nargs="*", default=FOLDERS, help=f"any of {FOLDERS}, or files and folders in them")
    parser.add_argument("--seed", type=int, default=0)
    parser.add_argument("--count", type=int, default=25, help="how many bugs to plant in each place")
    parser.add_argument("--only", type=int, nargs="+", help="plant only the bugs with these numbers")
    parser.add_argument("--hurry", action="store_true", help="run only the tests that reach a bug's line")
    options = parser.parse_args()
    if options.count < 1:
        parser.error("--count must be at least 1")
    bugs_by_place = {place: shuffled_bugs(place, options.seed) for place in options.places}
    last_number = min(map(len, bugs_by_place.values()))
    if not all(1 <= number <= last_number for number in options.only or ()):
        parser.error(f"--only takes numbers from 1 to {last_number}")

    with tempfile.TemporaryDirectory() as folder:
        checkout = Checkout(Path(folder).resolve() / "main")
        for place, bugs in bugs_by_place.items():
            catchers = []
            for number in options.only or range(1, min(options.count, len(bugs)) + 1):
                catchers.append(checkout.catcher_of(bugs[number - 1], tries_whole_suite=not options.hurry))
                outcome = f"caught by {catchers[-1]}" if catchers[-1] else "SURVIVED"
                print(f"{number:3} {bugs[number - 1]}\n      {outcome}", flush=True)
            print(f"{place}: {sum(map(bool, catchers))} of {len(catchers)} caught, drawn from {len(bugs)} bugs.")


main()
