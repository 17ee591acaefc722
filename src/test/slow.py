#!/usr/bin/env python3
"""Prints the number of the fifth of the slow tests that .ci/run takes, and lists its tests on standard error.

Each commit takes the fifth after its parent's. SLOW_FIFTH, from 1 to 5, chooses another.
"""
import os
import pathlib
import re
import subprocess
import sys
import zlib

HOME = pathlib.Path(__file__).resolve().parents[2]
FIFTHS = ["1", "2", "3", "4", "5"]

# The indentation tells the tag of a method from that of a class.
TAG = re.compile(r'^( *)@Tag\("slow([^"]*)"\)(?=.*?(?:\bclass \w+|\bvoid (\w+)\())', re.M | re.S)


def sources():
    return sorted((HOME / "src").rglob("*.java"))


def tests():
    """Returns the fifth of each slow test, by its name: Class or Class#method."""
    found = {}
    for source in sources():
        for indentation, suffix, method in TAG.findall(source.read_text(encoding="utf-8")):
            if suffix.removeprefix("-") not in FIFTHS or bool(indentation) != bool(method):
                sys.exit(f"{source}: give an outer class or a void method one of the tags slow-1 to slow-5")
            found[source.stem + (method and "#" + method)] = suffix.removeprefix("-")
    return found


def git(*words):
    return subprocess.run(["git", "-C", HOME, *words], capture_output=True, text=True).stdout.strip()


def position():
    """Returns the number of commits. Without the history that would never change, so a checksum takes its place."""
    commits = int(git("rev-list", "--count", "HEAD") or 0)
    if commits > 1 and git("rev-parse", "--is-shallow-repository", "--show-prefix") == "false":
        return commits
    return zlib.crc32(b"".join(source.read_bytes() for source in sources()))


def fifth():
    chosen = os.environ.get("SLOW_FIFTH") or FIFTHS[position() % len(FIFTHS)]
    return chosen if chosen in FIFTHS else sys.exit(f"SLOW_FIFTH is {chosen}; set it to a number from 1 to 5")


def main():
    if sys.argv[1:]:
        sys.exit(__doc__)
    chosen = fifth()
    names = sorted(name for name, own in tests().items() if own == chosen)
    print(f"ci: takes the slow tests of SLOW_FIFTH={chosen}:", *names, sep="\n    ", file=sys.stderr)
    print(chosen)


if __name__ == "__main__":
    main()
