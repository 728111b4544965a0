# shellcheck shell=bash disable=SC2154
# Fetches the programs that tests need into target/tools, and installs nothing. steps.sh reads this file.

tools=$root/target/tools
# Debian has nginx and pgbouncer in /usr/sbin.
PATH=$PATH:/usr/sbin:$tools/usr/bin:$tools/usr/sbin:$tools/gradle/bin

has() {
    command -v "$1" >/dev/null
}

apt_get() {
    mkdir -p "$tools/lists/partial" "$tools/archives/partial"
    apt-get -q -o Dir::State::Lists="$tools/lists" -o Dir::Cache="$tools" -o APT::Sandbox::User="$(id -un)" \
        -o Debug::NoLocking=true "$@"
}

# Older systems have promtool in the package prometheus.
provide_promtool() (
    has promtool && exit
    mkdir -p "$tools" && cd "$tools" || exit
    {
        apt_get update
        apt_get download promtool || apt_get download prometheus
        dpkg-deb --fsys-tarfile prom*.deb | tar -x ./usr/bin/promtool
    } >log 2>&1 || say "promtool cannot be fetched (see $tools/log), so AlertRulesTest will fail" | tee -a "$summary"
)

# from_debian PROGRAM: unpacks the package of that name, with the libraries that this system lacks.
from_debian() {
    local package libraries
    if ! has "$1" && apt_get update && apt_get install -y --download-only --no-install-recommends "$1"; then
        for package in "$tools"/archives/*.deb; do dpkg-deb -x "$package" "$tools"; done
    fi
    for libraries in "$tools"/usr/lib/*-linux-gnu; do
        [ ! -d "$libraries" ] || export LD_LIBRARY_PATH=${LD_LIBRARY_PATH:+$LD_LIBRARY_PATH:}$libraries
    done
}

# from_conda DIRECTORY PACKAGE...
from_conda() {
    local prefix=$tools/$1
    [ ! -f "$prefix/complete" ] || return 0
    say "fetching from conda-forge: ${*:2}"
    rm -rf "$prefix"
    micromamba create -q -y -p "$prefix" -c conda-forge "${@:2}" && touch "$prefix/complete"
}

# Names each of these programs that is missing, and fails if there is one.
require() {
    local program code=0
    for program in "$@"; do
        has "$program" || fail "$program is missing, and was not fetched. Install it, and run this part again." || code=1
    done
    return "$code"
}

# Prints the directory of a JDK with that major version.
jdk() {
    local release default home=$tools/jdk-$1/lib/jvm
    for release in /usr/lib/jvm/*/release; do
        if grep -qs "^JAVA_VERSION=\"$1[.\"]" "$release" && [ -x "${release%/*}/bin/javac" ]; then
            echo "${release%/*}"
            return
        fi
    done
    from_conda "jdk-$1" "openjdk=$1" >&2 || return
    # Maven's mirror may have a certificate that only this system trusts. Conda's files are links into its cache.
    default=$(java -XshowSettings:properties -version 2>&1 | sed -n 's/^ *java\.home = //p')
    rm -f "$home/lib/security/cacerts" && cp "$default/lib/security/cacerts" "$home/lib/security" && echo "$home"
}
