#!/usr/bin/env python3
"""Counts the tests that the last .ci/run has executed, and names the classes in which some were skipped.

Ends with 1 if a module has executed no test, if the run has not taken exactly its fifth of the slow tests, or if no
test has passed for a row of tested-by.md. A slow test does not count for a row, because most runs leave it out.
"""
import collections
import re
import sys
import typing
import xml.etree.ElementTree as xml

sys.dont_write_bytecode = True
import slow

MODULES = ["tests", "balsa-spring-tests-boot4"]


class Case(typing.NamedTuple):
    outer_class: str
    method: str
    skipped: bool
    failed: bool

    def names(self):
        """Returns the names by which a row or a tag can mean this test."""
        return {self.outer_class, f"{self.outer_class}#{self.method}"}


def cases(module):
    for report in (slow.HOME / "target" / module).glob("*-reports/TEST-*.xml"):
        for case in xml.parse(report).iter("testcase"):
            outcomes = {child.tag for child in case}
            yield Case(
                case.get("classname").split(".")[-1].split("$")[0],
                re.match(r"\w*", case.get("name"))[0],
                "skipped" in outcomes,
                bool(outcomes & {"failure", "error"}),
            )


def rows():
    """Returns the rows of all tables of tested-by.md, without their heads."""
    tables = re.findall(r"^\| --- .*\n((?:\|.*\n?)+)", (slow.HOME / "src/test/tested-by.md").read_text("utf-8"), re.M)
    return "".join(tables).splitlines() or sys.exit("tested-by.md has no rows")


def untested(found, slow_tests):
    passed = set()
    for case in found:
        if not (case.skipped or case.failed or case.names() & slow_tests.keys()):
            passed |= case.names()
    for row in rows():
        if not passed & set(re.findall(r"`(\w+(?:Test|IT)(?:#\w+)?)`", row.split(" | ")[1])):
            yield f"no test of every run has passed for this row of tested-by.md: {row}"


def wrongly_selected(found, slow_tests):
    fifth = slow.fifth()
    selected = set().union(*(case.names() for case in found))
    for name, own in sorted(slow_tests.items()):
        if (name in selected) != (own == fifth):
            yield f"SLOW_FIFTH={fifth} has {'left out' if own == fifth else 'taken'} {name}, whose tag is slow-{own}"


def main():
    modules = {module: list(cases(module)) for module in MODULES}
    found = [case for own in modules.values() for case in own]
    executed = collections.Counter(case.outer_class for case in found if not case.skipped)
    print(f"{executed.total()} tests executed in {len(executed)} classes")
    for name, count in sorted(collections.Counter(case.outer_class for case in found if case.skipped).items()):
        print(f"skipped: {count} in {name}")
    empty = [module for module, own in modules.items() if all(case.skipped for case in own)]
    faults = [f"no test has run in target/{module}; run .ci/run" for module in empty]
    slow_tests = slow.tests()
    sys.exit("\n".join(faults or [*untested(found, slow_tests), *wrongly_selected(found, slow_tests)]) or None)


if __name__ == "__main__":
    main()
