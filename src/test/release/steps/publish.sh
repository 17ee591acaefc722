# The steps of try.sh that make a release and look at its files.

step_publish() {
    rm -rf "$work/repository"
    make_key
    "$home/bin/release.sh" "$version" "$work/repository" -B -q
    check_artifacts
    check_signatures_and_checksums
    check_distribution
}

step_bundle() {
    local clone=$work/bundle/balsa zip=$work/bundle/central.zip published=$work/bundle/io/balsa
    rm -rf "$work/bundle"
    make_key
    git clone -q "file://$home" "$clone"
    ! "$clone/bin/release.sh" "$version" "$zip" 2>/dev/null || fail "a bundle may have placeholders"
    sed -i 's|https://balsa\.io|https://example.org|' "$clone/src/bom/pom.xml"
    git -C "$clone" -c user.name=Trial -c user.email=trial@example.org commit -qam 'bom: set the addresses'
    "$clone/bin/release.sh" "$version" "$zip" -B -q | tee "$work/bundle/said"
    ! grep published "$work/bundle/said" || fail "a bundle is called published"
    ! jar -tf "$zip" | grep -v -e '/$' -e "^io/balsa/[^/]*/$version/" || fail "the bundle has files of no artifact"
    (cd "$work/bundle" && jar -xf "$zip")
    check_artifacts
    check_signatures_and_checksums
    ! "$clone/bin/release.sh" "$version" "$zip" 2>/dev/null || fail "a bundle is overwritten"
}

make_key() {
    [ ! -d "$GNUPGHOME" ] || return 0
    mkdir -m 700 "$GNUPGHOME"
    gpg -q --batch --passphrase '' --quick-generate-key 'Trial <trial@example.org>' ed25519 sign never
}

# The repository has the artifacts of the BOM and the two parents, each complete, and nothing else.
check_artifacts() {
    local artifacts artifact file
    artifacts=$(sed -n 's|^        <artifactId>\(.*\)</artifactId>|\1|p' "$published/balsa-bom/$version"/*.pom)
    diff <(printf '%s\n' $artifacts balsa-bom balsa-parent | sort) <(ls "$published" | sort) || fail "other artifacts"
    for artifact in $artifacts; do
        file=$published/$artifact/$version/$artifact-$version
        grep -qF "pkg:maven/io.balsa/$artifact@$version" "$file-cyclonedx.json" || fail "$artifact has no bill of materials"
        [ "$artifact" != balsa-spring-boot-starter-client ] || continue # only a POM
        jar -tf "$file.jar" | grep '\.class$' >/dev/null || fail "$artifact has no classes"
        jar -tf "$file-sources.jar" | grep '\.java$' >/dev/null || fail "$artifact has no sources"
        jar -tf "$file-javadoc.jar" | grep 'package-summary' >/dev/null || fail "$artifact has no Javadoc"
    done
}

check_signatures_and_checksums() {
    local file bits
    for file in $(find "$published" -name '*.pom' -o -name '*.jar' -o -name '*.tar.gz' -o -name '*.json'); do
        gpg -q --verify "$file.asc" "$file" 2>/dev/null || fail "$file has no valid signature"
        echo "$(cat "$file.md5")  $file" | md5sum -c --quiet || fail "$file has no valid .md5"
        for bits in 1 256 512; do
            echo "$(cat "$file.sha$bits")  $file" | "sha${bits}sum" -c --quiet || fail "$file has no valid .sha$bits"
        done
    done
}

# The bill of materials has each library by its checksum, and the notices are those of the libraries.
check_distribution() {
    local bill=$published/balsa/$version/balsa-$version-cyclonedx.json jar
    unpack "$work/unpacked"
    ! grep -r -F -e "$version-SNAPSHOT" "$published" "$distribution" --include='*.pom' --include='*.md' \
        --exclude=upgrade.md || fail "the release names a snapshot"
    for jar in "$distribution"/lib/*.jar; do
        [ "${jar##*/}" = "balsa-$version.jar" ] || grep -q "$(sha256sum <"$jar" | cut -c1-64)" "$bill" ||
            fail "the bill of materials lacks ${jar##*/}"
    done
    grep -q bcprov "$bill" && grep -q bcprov "$published/balsa-core/$version"/*-cyclonedx.json ||
        fail "a bill of materials lacks the Bouncy Castle that is copied into the core"
    "$home/src/build/notices.py" "$bill" "$distribution/lib" | diff - "$distribution/THIRD-PARTY.txt" ||
        fail "THIRD-PARTY.txt is stale: see src/build/notices.py"
}

# Only signatures and Maven's list of versions have the time in them.
step_again() {
    rm -rf "$work/again"
    (
        umask 077
        git clone -q "file://$home" "$work/again/balsa"
        TZ=Pacific/Kiritimati LC_ALL=C MAVEN_OPTS="$MAVEN_OPTS -Duser.language=ja -Duser.country=JP" \
            "$work/again/balsa/bin/release.sh" "$version" "$work/again/repository" -B -q -Dgpg.skip
    )
    diff -rq -x '*.asc*' -x 'maven-metadata.xml*' -x '*.md5' -x '*.sha*' "$work/repository" "$work/again/repository" ||
        fail "the second release has other bytes"
}
