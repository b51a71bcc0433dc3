#!/bin/sh
# Runs the Maven that .mvn/wrapper/maven-wrapper.properties names, and downloads it on first use. A JDK is enough.
#
#   JAVA_HOME                     the JDK to use, 25 or later (default: java on the PATH)
#   MAVEN_USER_HOME               Maven is kept in wrapper/dists of this folder (default: ~/.m2)
#   MVNW_REPOURL                  a repository to download Maven from, instead of Maven Central
#   MVNW_USERNAME, MVNW_PASSWORD  the login for it
#   https_proxy, no_proxy         a proxy for this download; or -Dhttps.proxyHost and the like in MAVEN_OPTS
#
# Maven itself takes proxies and mirrors from ~/.m2/settings.xml.
set -euf

say() { echo "mvnw: $*" >&2; }
die() { say "$*"; exit 1; }

# Without a locale, or with one that is not installed, the JVM cannot open files whose names are not ASCII.
case ${LC_ALL:-${LC_CTYPE:-${LANG:-C}}}:$(LANGUAGE=en locale 2>&1 || true) in
    C:* | POSIX:* | *'Cannot set LC_'*) { export LC_ALL=C.UTF-8; } 2> /dev/null ;;
esac

wrapper=$(dirname "$0")/.mvn/wrapper
properties=$wrapper/maven-wrapper.properties
property() { sed -n "s/^$1 *=//p" "$properties" | tr -d '\\ \r'; }
url=$(property distributionUrl)
checksum=$(property distributionSha256Sum)
if [ -z "$url" ] || [ -z "$checksum" ]; then die "$properties must set distributionUrl and distributionSha256Sum"; fi
if [ -n "${MVNW_REPOURL:-}" ]; then url=${MVNW_REPOURL%/}/org/apache/maven/${url#*/org/apache/maven/}; fi
default_home=~/.m2
maven=${MAVEN_USER_HOME:-$default_home}/wrapper/dists/$(basename "$url" -bin.zip)/$(printf %.16s "$checksum")

install_maven() {
    java=${JAVA_HOME:+$JAVA_HOME/bin/}java
    command -v "$java" > /dev/null || die "$java is not found: install a JDK 25 or later, or set JAVA_HOME to one"
    version=$("$java" --list-modules 2> /dev/null | sed -n 's/^jdk\.compiler@\([0-9]*\).*/\1/p')
    [ "${version:-0}" -ge 25 ] || die "$java is not a JDK 25 or later: install one, or set JAVA_HOME to one"
    set -- -XX:TieredStopAtLevel=1 -Djdk.http.auth.tunneling.disabledSchemes= # or Java sends no password to a proxy
    for option in ${MAVEN_OPTS:-}; do
        case $option in -D*) set -- "$@" "$option" ;; esac # proxies and trust stores
    done
    "$java" "$@" "$wrapper/InstallMaven.java" "$url" "$checksum" "$maven"
}

[ -x "$maven/bin/mvn" ] || install_maven || {
    # 3 means that the download failed. An installed Maven may have a mirror in its settings, or all that it needs.
    if [ $? != 3 ] || ! command -v mvn > /dev/null; then exit 1; fi
    say "using $(command -v mvn) instead"
    exec mvn "$@"
}
unset MAVEN_HOME M2_HOME
exec "$maven/bin/mvn" "$@"
