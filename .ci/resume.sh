# shellcheck shell=bash disable=SC2154
# The steps of .ci/release. Each keeps its test reports in a directory of the commit, and resumes from them.

commit=$(git rev-parse --short=8 HEAD) || exit 1
if [ -n "$(git status --porcelain)" ]; then
    say "the checkout has uncommitted changes, so this run cannot be resumed"
    commit=$commit-changed
    rm -rf "target/release-check/$commit"
fi

# step NAME ARGUMENT...: runs Maven, and fails unless there are tests and all of them pass.
step() {
    local name=$1 state=$root/target/release-check/$commit/$1 begun=$SECONDS code problems outcome tests kept
    shift
    if [ -f "$state/passed" ]; then
        say "$(cat "$state/passed"), in an earlier run" | tee -a "$summary"
        return
    fi
    # To repeat only the failed tests would hide those that fail beside others, and processes that were left behind.
    [ ! -f "$state/failed" ] || rm -rf "$state"
    mkdir -p "$state"
    exclude_passed_classes "$state"
    kept=$(count_tests "$state")

    # The reports decide, so that a failure in one module does not keep the next modules from being tested.
    maven "$@" -Dmaven.test.failure.ignore -Dtests.reports="$state" -D{surefire,failsafe}.excludesFile="$state/excluded"
    code=$?
    [ "$code" -lt 128 ] || interrupted

    problems=$(tests_with 'failure|error|skipped' "$state")
    tests=$(count_tests "$state")
    outcome="$name at $commit: $tests tests in $(((SECONDS - begun + 59) / 60)) min"
    [ "$kept" -eq 0 ] || outcome="$outcome, of which $kept had passed before an interruption"
    if [ "$code" -eq 0 ] && [ -z "$problems" ] && [ "$tests" -gt 0 ]; then
        say "$(echo "passed: $outcome" | tee "$state/passed")" | tee -a "$summary"
    else
        touch "$state/failed"
        fail "$outcome. The reports are in $state${problems:+$'\n'$problems}"
    fi
}

# Maven writes a report when its class has ended. The interruption itself may have made a class fail.
exclude_passed_classes() {
    local report problems class
    # This is Maven's default, which the file replaces.
    echo '**/*$*' >"$1/excluded"
    for report in "$1"/*-reports/TEST-*.xml; do
        [ -f "$report" ] || continue
        problems=$(tests_with 'failure|error|skipped' "$report")
        if [ -z "$problems" ] && grep -q '</testsuite>' "$report"; then
            class=$(basename "$report" .xml)
            echo "$(tr . / <<<"${class#TEST-}").java" >>"$1/excluded"
        else
            [ -z "$problems" ] || say "did not pass before the interruption:"$'\n'"$problems" | tee -a "$summary"
            rm "$report"
        fi
    done
}

count_tests() {
    find "$1" -name 'TEST-*.xml' -exec cat {} + | grep -c '<testcase '
}

interrupted() {
    say "interrupted. The same command resumes the check."
    exit 130
}

trap interrupted INT
