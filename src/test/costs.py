#!/usr/bin/env python3
"""Prints what the tests of the last .ci/run have cost: for each package, and for the dearest classes.
After bin/soak.sh platforms, the last table compares the fifths of the slow tests.

    src/test/costs.py [CLASSES]

CLASSES is how many classes to show; the default is 40. Seconds are those of one JVM of tests, and several run at once.
Processor time includes the processes that a test starts. The tests of the Spring starter are not counted.
"""
import collections
import pathlib
import sys

sys.dont_write_bytecode = True
import slow

FOLDER = pathlib.Path(__file__).resolve().parents[2] / "target/tests/costs"


def table(title, costs, most):
    print(f"\n{title:<48}{'seconds':>9}{'processor':>11}{'JVMs':>6}")
    for name, (wall, processor, jvms) in sorted(costs.items(), key=lambda row: -row[1][1])[:most]:
        print(f"{name:<48}{wall / 1000:>9.0f}{processor / 1000:>11.0f}{jvms:>6}")


def summed(rows, key):
    sums = collections.defaultdict(lambda: (0, 0, 0))
    for name, *cost in rows:
        sums[key(name)] = tuple(total + int(more) for total, more in zip(sums[key(name)], cost))
    return sums


def package(name):
    """Tests with processes have a package for each subject below it."""
    steps = name.split(".")[:-1]
    return ".".join(steps[: 2 if steps[:1] == ["it"] else 1]) or "(top)"


def main():
    if len(sys.argv) > 2 or not all(word.isdigit() for word in sys.argv[1:]):
        sys.exit(__doc__)
    rows = [line.removeprefix("io.balsa.").split() for file in FOLDER.glob("*.txt") for line in file.read_text().splitlines()]
    if not rows:
        sys.exit(f"costs: nothing is recorded in {FOLDER}; run .ci/run")
    table("class", summed(rows, lambda name: name), int(sys.argv[1]) if sys.argv[1:] else 40)
    table("package", summed(rows, package), None)
    table("kind", summed(rows, lambda name: "it" if name.startswith("it.") else "other"), None)
    tags = {name.split("#")[0]: f"slow-{fifth}" for name, fifth in slow.tests().items()}
    table("fifth", summed(rows, lambda name: tags.get(name.split(".")[-1], "none")), None)


if __name__ == "__main__":
    main()
