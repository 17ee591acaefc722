#!/bin/sh
# Runs Maven on this tree with the given arguments, without its linters, and shows its progress on standard error.
set -eu

home=$(readlink -f "$0")
home=${home%/src/build/*}

# Prints each new step of Maven, and a line every ten seconds: on a new machine it downloads plugins and libraries
# first, which takes a minute or two. The last line of its input is Maven's exit code.
steps() {
    step='starting Maven' fetched=0
    while IFS= read -r line; do
        case $line in
            'exit '*) return "${line#exit }" ;;
            still) echo "  still $step" ;;
            '[ERROR]'*) echo "$line" ;;
            *'Downloaded from '*)
                fetched=$((fetched + 1))
                step="fetching plugins and libraries (file $fetched)"
                [ "$fetched" -ne 1 ] || echo "  $step"
                ;;
            *'Compiling '*' source file'*)
                step=${line#*Compiling }
                step="compiling ${step%% with *}"
                echo "  $step"
                ;;
            *'--- '*jar*:jar' '*)
                step=packing
                echo "  $step"
                ;;
        esac
    done >&2
    return 1
}

{
    # This loop ends by itself when the reader of the pipe is gone.
    while sleep 10 >/dev/null && echo still; do :; done 2>/dev/null &
    code=0
    # Maven builds one module at a time, so that its steps come in order.
    mvn -B -b singlethreaded -f "$home/pom.xml" -Dspotless.check.skip -Dcheckstyle.skip "$@" 2>&1 || code=$?
    printf '\nexit %s\n' "$code" # Maven may end without a line feed
} | steps
