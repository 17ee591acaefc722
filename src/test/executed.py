#!/usr/bin/env python3
"""Counts the tests that the last .ci/run has executed, and names the classes in which some were skipped.

Ends with 1 if a module has executed none, or if no test has run for a decision in tested-by.md, unless
bin/soak.sh platforms runs its test.
"""
import collections
import pathlib
import re
import sys
import xml.etree.ElementTree as xml

HOME = pathlib.Path(__file__).resolve().parents[2]
MODULES = ["tests", "balsa-spring-tests-boot4"]


def cases(module):
    """Yields the name of the outer class of each test, and whether it has run."""
    for report in (HOME / "target" / module).glob("*-reports/TEST-*.xml"):
        for case in xml.parse(report).iter("testcase"):
            yield case.get("classname").split(".")[-1].split("$")[0], case.find("skipped") is None


def is_of_platforms(name):
    """Returns whether the platform tier runs this class."""
    for source in (HOME / "src/test/java").rglob(f"{name}.java"):
        tags = re.findall(r'^@Tag\("(\w+)"\)', source.read_text(), re.M)
        return "platform" in tags and "soak" not in tags
    return False


def untested(executed):
    """Yields the rules none of whose tests has run."""
    text = (HOME / "src/test/tested-by.md").read_text()
    rules = re.findall(r"^\| \d+ \|.*", text, re.M) or sys.exit("tested-by.md has no decisions")
    for rule in rules:
        if not any(executed[name] or is_of_platforms(name) for name in re.findall(r"`(\w+(?:Test|IT))\b", rule)):
            yield rule


def main():
    executed, skipped, faults = collections.Counter(), collections.Counter(), []
    for module in MODULES:
        found = list(cases(module))
        executed.update(name for name, ran in found if ran)
        skipped.update(name for name, ran in found if not ran)
        if not any(ran for _, ran in found):
            faults.append(f"no test has run in target/{module}; run .ci/run")
    print(f"{sum(executed.values())} tests executed in {len(executed)} classes")
    for name, count in sorted(skipped.items()):
        print(f"skipped: {count} in {name}")
    faults = faults or [f"no test has run for this decision of tested-by.md: {rule}" for rule in untested(executed)]
    sys.exit("\n".join(faults) or None)


if __name__ == "__main__":
    main()
