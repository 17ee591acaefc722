#!/usr/bin/env python3
"""Plants the bugs of mutants.txt, one at a time, into a copy of the classes, and lets the simulator look for each.

    src/test/mutants/mutants.py [--seeds N | --quick] [--jobs J] [--table FILE] [NAME...]
    src/test/mutants/mutants.py --show NAME
    src/test/mutants/mutants.py --long-run NAME
    src/test/mutants/mutants.py --check

Prints a row of a Markdown table for each: seed and events at which it was caught, and by which check; or the test that
fails, for the few bugs for which more has to coincide than a seed has room for. Races of real threads are looked for
by bin/schedules.sh, whose steps stand for the events. Ends with 1 when one survives. Some
bugs take hundreds of seeds, and all together take hours. With --quick, a test stands in for the simulator where
mutants.txt names one. With --show, prints the report of the first failed seed. With --check, only checks that each bug
can still be planted, and that its test exists. With --long-run, plants one into a copy of the built distribution, whose
nodes must break a promise under the power cuts of LongRunIT. Needs what bin/sim.sh has compiled; runs that first.
"""
import argparse
import concurrent.futures
import os
import pathlib
import re
import shutil
import subprocess
import sys

HOME = pathlib.Path(__file__).resolve().parents[3]
SOURCES = [HOME / f"src/{module}/java/io/balsa" for module in ("core", "client", "pekko", "persistence")]
SCENARIOS = HOME / "src/test/java/io/balsa/schedule/Scenarios.java"
WORK = HOME / "target/mutants"
# Most bugs are caught within so many seeds, before the optimizing compiler would have earned what it costs.
FEW_SEEDS = 15
# The run ends at the first broken promise. A mixed run has a power cut of all nodes only a few times an hour.
LONG_RUN = ["-Dbalsa.longrun.minutes=10", "-Dbalsa.longrun.only=POWER_CUT"]
# A schedule takes milliseconds, and some races need hundreds.
LEAST_SCHEDULES = 500
SHORT_RUN = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"]


def source(path):
    return next((root / path for root in SOURCES if (root / path).exists()), SOURCES[0] / path)


class Mutant:
    def __init__(self, name):
        self.name, self.why, self.changes, self.profile, self.test = name, "", [], "all", None
        self.scenario = None

    def changed(self):
        """The changed sources; ends the script when a place for a change is not found."""
        texts = {}
        for path, old, new in self.changes:
            text = texts.get(path) or source(path).read_text()
            texts[path] = replaced(text, old, new, f"{self.name}: {path}")
        return texts

    def check_test(self):
        """Ends the script when its test, or a type among that test's parameters, has been renamed."""
        name, method, types = re.fullmatch(r"([\w.$]+)#(\w+)\(?(.*?)\)?", self.test).groups()
        for type_name, word in [(name, method)] + [(own, own) for own in re.findall(r"io\.balsa\.([\w.$]+)", types)]:
            files = HOME.glob(f"src/*/java/io/balsa/{type_name.split('$')[0].replace('.', '/')}.java")
            if not any(re.search(rf"\b{re.split(r'[.$]', word)[-1]}\b", file.read_text()) for file in files):
                sys.exit(f"mutants: {self.name}: no test {self.test}")

    def apply(self, folder):
        """Writes the changed sources below a folder and returns their paths."""
        written = []
        for path, text in self.changed().items():
            target = folder / "io/balsa" / path
            target.parent.mkdir(parents=True, exist_ok=True)
            target.write_text(text)
            written.append(target)
        return written


def replaced(text, old, new, where):
    lines = text.split("\n")
    bare = [line.strip() for line in lines]
    wanted = [line.strip() for line in old]
    places = [i for i in range(len(lines)) if bare[i : i + len(wanted)] == wanted]
    if len(places) != 1:
        sys.exit(f"mutants: {where}: {len(places)} places for:\n  " + "\n  ".join(wanted))
    lines[places[0] : places[0] + len(wanted)] = new
    return "\n".join(lines)


def load(quick):
    mutants = []
    for line in (HOME / "src/test/mutants/mutants.txt").read_text().split("\n"):
        mark, rest = line[:2], line[2:].lstrip(" ") if line[:1] != ">" else line[2:]
        if line.startswith("== "):
            mutants.append(Mutant(line[3:]))
        elif not mutants or not line.strip():
            continue
        elif mark == "% ":
            mutants[-1].profile = rest
        elif mark == "~ ":
            mutants[-1].scenario = rest
        elif mark == "? ":
            mutants[-1].test = rest
        elif mark == "! ":
            mutants[-1].test = rest if quick else None
        elif mark == "@ ":
            mutants[-1].changes.append((rest, [], []))
        elif mark == "< ":
            mutants[-1].changes[-1][1].append(rest)
        elif mark == "> ":
            mutants[-1].changes[-1][2].append(rest)
        else:
            mutants[-1].why += line
    return mutants


def classpath():
    return (HOME / "target/test.classpath").read_text().strip()


def build(mutant):
    folder = WORK / mutant.name
    shutil.rmtree(folder, ignore_errors=True)
    files = mutant.apply(folder / "src")
    classes = folder / "classes"
    classes.mkdir(parents=True)
    javac = ["javac", *("-J" + flag for flag in SHORT_RUN), "-nowarn", "-parameters", "-proc:none", "-d", str(classes)]
    path = classpath()
    run = subprocess.run(javac + ["-cp", path] + [str(f) for f in files], capture_output=True, text=True)
    if run.returncode:
        sys.exit(f"mutants: {mutant.name} does not compile\n{run.stdout}{run.stderr}")
    return classes


def run(mutant, flags, *command):
    """The flags also reach the JVMs that the command starts."""
    path = f"{build(mutant)}:{HOME}/target/tests/test-classes:{classpath()}"
    environment = dict(os.environ, JAVA_TOOL_OPTIONS=" ".join(flags))
    run = subprocess.run(["java", "-cp", path, *command], capture_output=True, text=True, cwd=HOME, env=environment)
    shutil.rmtree(WORK / mutant.name, ignore_errors=True)
    return run.stdout + re.sub(r"Picked up JAVA_TOOL_OPTIONS.*\n", "", run.stderr)


def simulate(mutant, flags, *options):
    common = ["--jobs", "1", "--again", "0", "--profile", mutant.profile]
    return run(mutant, flags, "io.balsa.sim.Simulate", *common, *options)


def first_failure(mutant, flags, first, last):
    """Seed, events and reason of the first of these seeds that fails, or None."""
    count = last - first + 1
    if count <= 0:
        return None
    out = simulate(mutant, flags, "--seed", str(first), "--seeds", str(count), "--until-failure")
    caught = re.search(r"^failed (\d+) events (\d+) (.*)$", out, re.M)
    if caught is None and f"simulator: seeds={count} " not in out:
        sys.exit(f"mutants: {mutant.name}: the simulator did not run to its end\n{out}")
    return caught and caught.groups()


def test(mutant):
    """Runs the test that is to fail with the bug."""
    launcher = "org.junit.platform.console.ConsoleLauncher"
    chosen = f"io.balsa.{mutant.test}"
    # A distribution without a class archive, whose jars would come before the planted classes.
    (WORK / "distribution/lib").mkdir(parents=True, exist_ok=True)
    command = [f"-Dbalsa.distribution={WORK}/distribution", launcher, "execute", "--disable-banner", "--details=tree"]
    out = run(mutant, SHORT_RUN, *command, "--select-method", chosen)
    if re.search(r"=> java.lang.(ExceptionInInitializer|NoClassDefFound|NoSuchMethod|NoSuchField)Error", out):
        sys.exit(f"mutants: {mutant.name}: the test has failed before it could find the bug\n{out}")
    found = re.search(r"(\d+) tests found", out)
    failed = re.search(r"(\d+) tests failed", out)
    if not found or found.group(1) == "0":
        sys.exit(f"mutants: {mutant.name}: no test {chosen}\n{out}")
    caught = failed is not None and failed.group(1) != "0"
    name = mutant.test.split("(")[0].split(".")[-1].replace("#", ", ")
    return f"| {mutant.name} | {mutant.why} | | | {name if caught else '**survives**'} |", caught


def long_run(mutant):
    """Returns the exit code. A run that fails for another reason, such as a stall, has not caught the bug."""
    built = HOME / f"target/balsa-{subprocess.check_output([HOME / 'src/build/version.sh'], text=True).strip()}"
    if not built.exists():
        sys.exit(f"mutants: {built} is missing; run mvn package -DskipTests")
    classes = build(mutant)
    planted = shutil.copytree(built, classes.parent / "distribution", ignore=shutil.ignore_patterns("cds-*"))
    subprocess.run(["jar", "uf", next(planted.glob("lib/balsa-core-*.jar")), "-C", classes, "."], check=True)
    properties = [f"-Dbalsa.distribution={planted}", "-Dbalsa.namespaces=required", *LONG_RUN]
    launcher = ["org.junit.platform.console.ConsoleLauncher", "execute", "--config=junit.jupiter.execution.timeout.mode=disabled"]
    path = f"{HOME}/target/tests/test-classes:{classpath()}"
    command = ["java", *SHORT_RUN, "-cp", path, *properties, *launcher, "--select-class", "io.balsa.it.longrun.LongRunIT"]
    out = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, cwd=HOME).stdout
    shutil.rmtree(classes.parent)
    caught = re.search(r"^FAILED: \S+BrokenPromise: (.*)$", out, re.M)
    print(f"{mutant.name} is caught by the long run: {caught.group(1)}" if caught else f"{out}\n{mutant.name} survives")
    return 0 if caught else 1


def explore(mutant, seeds):
    """Lets bin/schedules.sh look for a race."""
    environment = dict(os.environ, BALSA_PLANTED=str(build(mutant)))
    command = [HOME / "bin/schedules.sh", "--seeds", str(seeds), mutant.scenario]
    run = subprocess.run(command, capture_output=True, text=True, env=environment)
    shutil.rmtree(WORK / mutant.name, ignore_errors=True)
    if run.returncode == 0:
        return f"| {mutant.name} | {mutant.why} | **survives {seeds}** | | |", False
    caught = re.search(r"^failed \w+ seed (\d+) steps (\d+) (?:java.lang.AssertionError: )?(.*)$", run.stdout, re.M)
    if caught is None or re.search(r"(NoClassDefFound|NoSuchMethod|NoSuchField)Error", caught.group(3)):
        sys.exit(f"mutants: {mutant.name}: the scenario did not run to its end\n{run.stdout}{run.stderr}")
    seed, steps, check = caught.groups()
    return f"| {mutant.name} | {mutant.why} | {seed} of {mutant.scenario} | {int(steps):,} | {check[:70]} |", True


def hunt(mutant, seeds):
    if mutant.scenario:
        return explore(mutant, max(seeds, LEAST_SCHEDULES))
    if mutant.test:
        return test(mutant)
    few = min(seeds, FEW_SEEDS)
    caught = first_failure(mutant, SHORT_RUN, 1, few) or first_failure(mutant, [], few + 1, seeds)
    if caught is None:
        return f"| {mutant.name} | {mutant.why} | **survives {seeds}** | | |", False
    seed, events, reason = caught
    check = reason.split(":")[0].split(" (")[0][:70]
    seed += "" if mutant.profile == "all" else f" of {mutant.profile}"
    return f"| {mutant.name} | {mutant.why} | {seed} | {int(events):,} | {check} |", True


def hunt_or_report(mutant, seeds):
    """A bug that does not compile any more fails the run, and the others are still tried."""
    try:
        return hunt(mutant, seeds)
    except SystemExit as trouble:
        print(trouble, file=sys.stderr)
        return f"| {mutant.name} | {mutant.why} | **not tried** | | |", False


def show(mutant):
    row, caught = hunt(mutant, 2000)
    if mutant.scenario:
        return print(row)
    first = re.search(r"\| (\d+)( of \w+)? \|", row)
    if caught:
        print(simulate(mutant, [], "--seeds", "1", "--seed", first.group(1), "--shrink", "60"))


def main():
    parser = argparse.ArgumentParser(description=__doc__.split("\n")[0])
    parser.add_argument("--seeds", type=int, default=2000)
    parser.add_argument("--jobs", type=int, default=2)
    parser.add_argument("--table", type=pathlib.Path)
    parser.add_argument("--quick", action="store_true")
    parser.add_argument("--show", action="store_true")
    parser.add_argument("--long-run", action="store_true")
    parser.add_argument("--check", action="store_true")
    parser.add_argument("names", nargs="*")
    options = parser.parse_args()
    chosen = [mutant for mutant in load(options.quick or options.check) if not options.names or mutant.name in options.names]
    for mutant in chosen:
        mutant.changed()
        if mutant.test:
            mutant.check_test()
        if mutant.scenario and f'"{mutant.scenario}"' not in SCENARIOS.read_text():
            sys.exit(f"mutants: {mutant.name}: no scenario {mutant.scenario}")
    if options.check:
        sys.exit(print(f"{len(chosen)} bugs can be planted"))
    subprocess.run([HOME / "bin/sim.sh", "--help"], check=True, stdout=subprocess.DEVNULL)
    if any(mutant.scenario for mutant in chosen):  # prepares Fray, which two jobs must not do at once
        subprocess.run([HOME / "bin/schedules.sh", "--seeds", "1", "outbox"], check=True, stdout=subprocess.DEVNULL)
    if options.show:
        sys.exit(show(chosen[0]))
    if options.long_run:
        sys.exit(long_run(chosen[0]))
    rows, caught = ["| bug | what is wrong | seed | events | caught by |", "|---|---|---|---|---|"], 0
    with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        for row, found in pool.map(lambda mutant: hunt_or_report(mutant, options.seeds), chosen):
            print(row, flush=True)
            rows.append(row)
            caught += found
    if options.table:
        options.table.write_text("\n".join(rows) + "\n")
    print(f"{caught} of {len(chosen)} planted bugs caught")
    sys.exit(0 if caught == len(chosen) else 1)


if __name__ == "__main__":
    main()
