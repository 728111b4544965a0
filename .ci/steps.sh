# shellcheck shell=bash
# What .ci/run and .ci/release share: "run" calls Maven, and "finish" prints the summary and exits. Processes that a
# step leaves behind are named, and are not stopped.

root=$(pwd -P)
# Every process of the run inherits this, whatever it is and wherever it works.
mark="RINGFENCE_CI_RUN=$$-$(date +%s)"

say() {
    echo "ci: $*"
}

# Fails the whole run at its end, for this reason.
fail() {
    say "FAILED: $*" | tee -a "$summary"
    result=1
    return 1
}

. .ci/programs.sh

# Their ids, one a line: what bears our mark, and what runs our jar or a database below this checkout.
ours() {
    if [ -r /proc/self/environ ]; then
        grep -lsazxF -e "$mark" /proc/[0-9]*/environ | cut -d/ -f3
    fi
    # The ids and commands of all processes; where there is no ps, from /proc.
    { ps -axo pid=,command= 2>/dev/null || commands; } |
        awk -v root="$root/" '
            index($0, root) == 0 { next }
            $2 ~ /java$/ && /ringfence\.jar/ || $2 ~ /postgres$/ && / -D / { print $1 }'
}

commands() {
    local process
    for process in /proc/[0-9]*; do
        echo "${process#/proc/} $(tr '\0' ' ' 2>/dev/null <"$process/cmdline")"
    done
}

command_of() {
    tr '\0' ' ' 2>/dev/null <"/proc/$1/cmdline" || ps -o command= -p "$1"
}

# tests_with OUTCOMES ARGUMENT_OF_FIND...: the tests that have such an outcome in Maven's reports, a line each.
tests_with() {
    find "${@:2}" -path '*/target/*-reports/TEST-*.xml' -exec awk -v outcomes="$1" '
        /<testcase / { test = $0 }
        $0 ~ "<(" outcomes ")[ />]" {
            match(test, / name="[^"]*"/); name = substr(test, RSTART + 7, RLENGTH - 8)
            match(test, / classname="[^"]*"/); type = substr(test, RSTART + 12, RLENGTH - 13)
            told = match($0, / message="[^"]*/) ? substr($0, RSTART + 10, RLENGTH - 10) : ""
            gsub(/&#10;/, " ", told)
            gsub(/&quot;/, "\"", told)
            gsub(/&lt;/, "<", told)
            gsub(/&gt;/, ">", told)
            print "ci:   " type ": " name ": " (/<skipped/ ? "skipped " : "") substr(told, 1, 600)
        }' {} +
}

left_behind() {
    comm -13 <(echo "$before") <(ours | sort -u)
}

# Runs Maven with these arguments. A failure, or a process that is left behind, fails the whole run at its end.
run() {
    maven "$@" || result=1
}

# Runs a build without tests, at a low priority, so that it gets the CPU time that another step leaves.
build() {
    local command="mvn -B -ntp $*" begun=$SECONDS code
    say "$command"
    nice -n 15 mvn -B -ntp "$@" </dev/null
    code=$?
    say "$command: exited with $code after $((SECONDS - begun)) s" | tee -a "$summary"
    return "$code"
}

# run_beside LOG ARGUMENT...: starts Maven beside the next "run", which waits for it, and fails if it fails.
run_beside() {
    (
        command="mvn -B -ntp ${*:2}" begun=$SECONDS
        say "$command"
        env "$mark" mvn -B -ntp "${@:2}" </dev/null
        code=$?
        say "$command: exited with $code after $((SECONDS - begun)) s" | tee -a "$summary"
        exit "$code"
    ) >"$1" 2>&1 &
    beside=$!
}

maven() {
    local command="mvn -B -ntp $*" begun=$SECONDS code left id
    before=$(ours | sort -u)
    touch "$begin"
    say "$command"
    env "$mark" mvn -B -ntp "$@" </dev/null
    code=$?
    say "$command: exited with $code after $((SECONDS - begun)) s" | tee -a "$summary"
    [ -z "$beside" ] || wait "$beside" || code=1
    beside=
    if [ "$code" -ne 0 ]; then
        { say "FAILED:"; tests_with 'failure|error' . -newer "$begin"; } | tee -a "$summary"
    fi

    # A process that is on its way out gets the time for it.
    left=$(left_behind)
    for _ in 1 2 3 4 5 6 7 8 9 10; do
        [ -z "$left" ] && break
        sleep 1
        left=$(left_behind)
    done
    if [ -z "$left" ]; then
        say "no process left behind"
        return "$code"
    fi
    say "FAILED: the run left processes behind:" | tee -a "$summary"
    for id in $left; do say "  $id $(command_of "$id" | cut -c 1-300)"; done | tee -a "$summary"
    return 1
}

finish() {
    say "summary:"
    cat "$summary"
    [ "$result" -eq 0 ] && say "passed after $SECONDS s" || say "FAILED after $SECONDS s"
    exit "$result"
}

result=0
beside=
begin=$(mktemp) || exit 1
summary=$(mktemp) || exit 1
trap 'rm -f "$begin" "$summary"' EXIT

say "$(java -version 2>&1 | head -n 1)"
