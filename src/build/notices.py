#!/usr/bin/env python3
"""Prints THIRD-PARTY.txt, the notices of the libraries in the distribution. When a library has changed:

  mvn package -Prelease,distribution -Dmaven.test.skip -Dmaven.javadoc.skip -pl src/server -am
  src/build/notices.py target/server/bom.json target/balsa-VERSION/lib >src/build/THIRD-PARTY.txt

The licences come from the bill of materials, and the notices from the jars.
"""
import json
import re
import sys
import zipfile
from pathlib import Path

HEAD = """\
Third-party software in the distribution of Balsa

The folder lib has these libraries unchanged, each under its own licence. The file LICENSE has the text of Apache-2.0.
The native libraries in rocksdbjni also contain bzip2, LZ4, Snappy, zlib and Zstandard, and those in lz4-java LZ4 and
xxHash, each under its own permissive licence. Balsa uses RocksDB under Apache-2.0, one of its two licences.

The jar of balsa-core has a part of Bouncy Castle (bcprov-jdk18on) in the package io.balsa.shaded.bouncycastle. Its MIT
licence is in that jar, as META-INF/LICENSE.md.

The folder site has the theme of mdBook (MPL-2.0, <https://github.com/rust-lang/mdBook>) with the scripts and fonts that
it bundles, and the scripts of Javadoc. Their notices are in those files, in site/fonts and in site/api/legal.

src/build/notices.py writes this file."""
RULE = "=" * 120
IN_OWN_JARS = {"io.balsa", "org.bouncycastle"}

# Their POMs say only "BSD" and link to this licence. The bill of materials has BSD-4-Clause for that name.
CORRECTED = {"jline": "BSD-3-Clause", "paranamer": "BSD-3-Clause"}


def jar_name(library):
    return f"{library['name']}-{library['version']}.jar"


def licences(library):
    """Returns each licence of a library with the address of its text. A library without one is an error."""
    found = []
    corrected = [{"license": {"id": CORRECTED[library["name"]]}}] if library["name"] in CORRECTED else None
    for choice in corrected or library.get("licenses", []):
        licence = choice.get("license") or {"name": choice["expression"]}
        address = licence.get("url") or ("id" in licence and f"https://spdx.org/licenses/{licence['id']}.html")
        found.append((licence.get("id") or licence["name"]) + (f" <{address}>" if address else ""))
    return found or sys.exit(f"{jar_name(library)} names no licence")


def entry(library):
    addresses = {reference["type"]: reference["url"] for reference in library.get("externalReferences", [])}
    lines = [jar_name(library), f"  group:   {library['group']}"]
    lines += [f"  licence: {licence}" for licence in licences(library)]
    lines += [f"  project: {addresses['website']}"] if "website" in addresses else []
    return "\n".join(lines)


def texts(jar):
    """Returns the notices and licences in a jar, each without the terms of Apache-2.0, which LICENSE has."""
    with zipfile.ZipFile(jar) as archive:
        for name in sorted(archive.namelist()):
            if re.fullmatch(r"(META-INF/)?[\w-]*(NOTICE|LICENSE|COPYING)[^/]*", name):
                text = archive.read(name).decode("utf-8", "replace")
                text = re.sub(r"(?s)Apache License\s+Version 2\.0, January 2004.*?END OF TERMS AND CONDITIONS", "", text)
                text = re.sub(r"(?s)APPENDIX: How to apply the Apache.*?limitations under the License\.", "", text)
                yield "\n".join(line.rstrip() for line in text.strip().splitlines())


def main(bill, lib):
    components = json.loads(Path(bill).read_text("utf-8"))["components"]
    libraries = sorted((each for each in components if each["group"] not in IN_OWN_JARS), key=jar_name)
    jars_by_text = {}
    for library in libraries:
        for text in filter(None, dict.fromkeys(texts(Path(lib, jar_name(library))))):
            jars_by_text.setdefault(text, []).append(f"In {jar_name(library)}")
    notices = ["\n".join([RULE, *jars, "", text]) for text, jars in jars_by_text.items()]
    sys.stdout.buffer.write(("\n\n".join([HEAD, *map(entry, libraries), *notices]) + "\n").encode("utf-8"))


if __name__ == "__main__":
    main(*sys.argv[1:]) if len(sys.argv) == 3 else sys.exit(__doc__)
