#!/bin/sh
# Runs the checks that are too long for .ci/run: bin/soak.sh [PART ...]. It takes hours, and needs an idle machine.
# Parts: platforms (the platform tests and all slow ones, Spring Boot 3 and 4, a few schedules of threads, and a short
# fuzzing), seeds (the simulator, and schedules of threads), bugs (all planted ones), tests (those with the tag soak),
# rounds (long forms of other tests), spring (20 rounds with both versions of Boot), fuzz, long-run (real processes under
# all faults, for LONG_RUN_MINUTES, by default 120 and then 60 with shards, from LONG_RUN_SEED), release (publishes the
# last commit into a folder, and installs it as users do), kubernetes (needs a cluster and two images:
# src/test/kubernetes/scenario.sh --help).
# Without PART all run except kubernetes, which uses the cluster that kubectl points at.
# The output of each step is in target/soak, and a failure does not end the run.
# The tests need root, and the programs of .ci/install. Exit codes: 0 all has passed, 1 a step has failed, 2 usage.
set -eu

home=$(readlink -f "$0")
home=${home%/bin/*}
cd "$home"

parts='platforms seeds bugs tests rounds spring fuzz long-run release kubernetes'
for part; do
    case " $parts --help -h " in
        *" $part "*) ;;
        *)
            echo "there is no part $part" >&2
            echo "hint: one of $parts" >&2
            exit 2
            ;;
    esac
    case $part in -*) sed -n '2,11s/^# //p' bin/soak.sh && exit 0 ;; esac
done
# shellcheck disable=SC2086
[ $# -gt 0 ] || set -- ${parts% kubernetes}

PATH=$home/target/openjdk/bin:$home/target/nodejs/bin:$home/target/maven/bin:$PATH
PATH=$PATH:$home/target/nginx/usr/sbin:$home/target/helm/bin
mkdir -p target/soak
failed=

# step NAME COMMAND...: runs the command for eight hours at most, and prints one line.
step() {
    name=$1 began=$(date +%s) verdict=passed
    shift
    timeout --foreground 8h "$@" >"target/soak/$name.log" 2>&1 || verdict=FAILED failed="$failed $name"
    echo "$name: $verdict after $(($(date +%s) - began)) s"
}

# verify NAME OPTION...: runs the tests of src/test that the options choose. Those that would be skipped fail.
verify() {
    name=$1
    shift
    step "$name" mvn -B -ntp -Pall,soak,quick -pl src/test -am \
        -Dsurefire.failIfNoSpecifiedTests=false -Dbalsa.browser=required -Dbalsa.namespaces=required \
        -Dbalsa.pekko-versions=required -Dbalsa.loop-devices=required -Dbalsa.windows=required "$@" verify
}

# longer CLASSES PROPERTY...: runs classes with these system properties; their Javadoc explains them.
longer() {
    class=$1
    shift
    for property; do
        set -- "$@" "-D$property"
        shift
    done
    case $class in
        *IT) verify "$class" -Dtest=none -Dit.test="$class" "$@" ;;
        *) verify "$class" -Dtest="$class" -DskipITs "$@" ;;
    esac
}

# spring_tests NAME OPTION...: runs all tests of the Spring starter with both versions of Boot.
spring_tests() {
    name=$1
    shift
    step "$name" mvn -B -ntp -b singlethreaded -Pall,soak,quick -pl src/spring/test/boot3,src/spring/test/boot4 -am \
        "$@" verify
}

platforms() {
    step install .ci/install build tests platforms
    verify platforms -Dgroups='(platform | slow-1 | slow-2 | slow-3 | slow-4 | slow-5) & !soak'
    spring_tests short-spring
    step short-schedules bin/schedules.sh --seeds 100
    # Other inputs at each commit, and the same ones when a run of one commit is repeated.
    step short-fuzz env SEED="$(git rev-list --count HEAD)" bin/fuzz.sh 10
}

seeds() {
    step seeds bin/sim.sh --seeds 5000
    step seeds-lasting bin/sim.sh --seeds 2000 --profile lasting
    step seeds-mistakes bin/sim.sh --seeds 2000 --profile mistakes
    step seeds-store bin/sim.sh --seeds 1000 --profile store
    step seeds-locks bin/sim.sh --seeds 1000 --profile locks
    longer EvenSeedsTest sim.many=true
    longer EffectSeedsTest simulation.seeds=500
    longer DeadlineSeedsTest sim.deadlines=500
    longer PurgeSeedsTest sim.purges=500
    longer ShardSeedsTest sim.shards=500
    longer FormerReplicaTest,ShardMovesTest,ShardsTest sim.objects=false
    longer RedoSeedsTest sim.redo=5000
    longer DamagedTailSeedsTest sim.tails=500
    longer SetClientSeedsTest sim.sets=500
    longer IdleSeedsTest sim.idle=1000
    longer ResetSeedsTest sim.resets=1000
    longer DeafLeaderSeedsTest sim.deaf=500
    longer StarvedShardsSeedsTest sim.starved=200
    longer SharedQuotaTest sim.quotas=100
    longer GrowingShardsSeedsTest sim.growth=500
    longer JournalSeedsTest sim.journal=200
    longer HttpClientSeedsTest sim.http.seeds=20000
    step schedules bin/schedules.sh --seeds 3000
}

bugs() {
    step bugs src/test/mutants/mutants.py --table target/soak/bugs.md
}

tests() {
    step install .ci/install build tests platforms
    verify tests -Dgroups=soak
}

rounds() {
    longer CrashIT balsa.crash.rounds=100
    longer LinearizableIT balsa.linear.rounds=100
    longer MembershipIT balsa.member.rounds=100
    longer ShardGrowthIT balsa.growth.rounds=12
    longer ShardPowerCutsIT balsa.power-cuts=50
    longer SetStoreIT balsa.set.seeds=100
    longer SetCostIT balsa.set.keys=1000000
    longer TransferIT balsa.transfer.rounds=200
    longer OverwriteIT balsa.overwrites=2000000
    longer LargeSnapshotIT balsa.snapshot.mib=1024
    longer StoreFaultsIT balsa.store.kills=100 balsa.store.cuts=30 balsa.store.flips=100
    longer StoreFullDiskIT balsa.store.fills=20
    longer StoreTransferIT balsa.store.bulk=4000
    longer QuotaIT balsa.quota.heaps=96m,256m,2g
    longer LockHoldersIT balsa.holders.rounds=200 balsa.holders.programs=6
    longer HostileHostIT balsa.hostile.seconds=1800
    longer SplitBrainIT balsa.splits.rounds=20
    longer SplitHistoryIT balsa.histories.rounds=10
    longer SingletonLeaseIT balsa.singleton.rounds=50
    longer CrowdIT balsa.crowd.sessions=10000 balsa.crowd.watchers=5000 balsa.crowd.seconds=30
    longer HttpCrowdIT balsa.http.waiting=10000
    longer PekkoClusterIT balsa.cluster.rounds=50
    longer ShardingLeaseIT balsa.shards=1000
    longer SecurityIT security.blobs=10000 security.connections=2000
    longer PeerPortIT security.frames=100000
    longer DiscoverySeedsTest,DivergenceTest,PoisonCommandTest,QuotaSeedsTest,RestoreSeedsTest,VersionSeedsTest \
        sim.incidents=100
    longer PlantedBugsTest,SoundMachinesTest simulation.runs=100 simulation.seeds=1000
    longer EffectSimulationTest simulation.seeds=100
    longer RocksEngineTest,SimEngineContractTest balsa.engine.flips=300
    longer CodecPropertiesTest balsa.types.seeds=10000
}

spring() {
    spring_tests spring -Dbalsa.spring.rounds=20
}

fuzz() {
    step fuzz bin/fuzz.sh 600
}

long_run() {
    seed=balsa.longrun.seed=${LONG_RUN_SEED:-$(date +%s)}
    longer LongRunIT "balsa.longrun.minutes=${LONG_RUN_MINUTES:-120}" "$seed"
    verify LongRunIT-shards -Dtest=none -Dit.test=LongRunIT -Dbalsa.longrun.shards=true \
        "-Dbalsa.longrun.minutes=${LONG_RUN_MINUTES:-60}" "-D$seed"
    grep -hE '^(the long run is in |FAILED|\| )' target/soak/LongRunIT.log target/soak/LongRunIT-shards.log || :
    step long-run-bug src/test/mutants/mutants.py --long-run never-synced
}

release() {
    step release src/test/release/try.sh
    step peers-lint mvn -B -ntp -Plint,peers -Dmaven.test.skip -pl src/peers/application -am compile
    step peers bin/bench.sh library network --warmup 1 --turns 1 --seconds 1
    step interfaces bin/bench.sh interfaces --warmup 1 --turns 1 --seconds 0.01
}

kubernetes() {
    echo "kubernetes: in the context $(kubectl config current-context)"
    step kubernetes src/test/kubernetes/scenario.sh
}

for part; do
    "$(echo "$part" | tr - _)"
done
[ -z "$failed" ] || {
    echo "failed:$failed" >&2
    echo "hint: target/soak has the output of each" >&2
    exit 1
}
