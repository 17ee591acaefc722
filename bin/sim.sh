#!/bin/sh
# Runs the simulator on the sources of this tree: bin/sim.sh [--seeds N] [--seed S] [--profile P] [--minutes M] [--jobs J]
set -eu

home=$(readlink -f "$0")
home=${home%/bin/*}
. "$home/src/build/classes.sh"

terminal=false
[ ! -t 2 ] || terminal=true

exec "$java" -cp "$classes" -Dsim.terminal=$terminal io.balsa.sim.Simulate "$@"
