# shellcheck shell=bash
# Functions that bring what a checkout needs to a fresh machine: a JDK 25 and Maven. This file is sourced by lib.sh, never
# run.
#
# SAMPO_SETUP       off: install and download nothing
# SAMPO_JDK_API     another address for the question where the newest JDK 25 is, with its checksum: a mirror of Adoptium's API
# SAMPO_MAVEN_URL   another address of the archive of Maven: a mirror

# The folder of this user for what is downloaded.
own_tools=${XDG_DATA_HOME:-${HOME:-/nonexistent}/.local/share}/sampo/tools

# mvnw has the same version. It cannot take the place of this download, which needs no unzip and has a mirror of its own.
maven=apache-maven-3.10.3
maven_sha512=7d3df2acfb4fd2a6e0e2bd19509e336484cc7c205e6c26bdba4cf5656a6513ee64d97e8de0350eb484b8e905c9b4b0058b9a14086293fed788599b593a3c16ff

# Advice for users without a network.
jdk_by_hand="install one (Debian: apt install openjdk-25-jdk-headless; anywhere: sdk install java 25-tem), or point JAVA_HOME at it"
maven_by_hand="install it yourself (sdk install maven)"

# Downloads a file, or ends with the reason.
#
#   download URL FILE WHAT THE USER CAN DO INSTEAD
download() {
  local get proxy=${https_proxy:-${HTTPS_PROXY:-${all_proxy:-${ALL_PROXY:-}}}} reason
  [[ $1 == https:* ]] || proxy=${http_proxy:-${all_proxy:-${ALL_PROXY:-}}}
  if command -v curl >/dev/null; then
    get=(curl --fail --location --silent --show-error --connect-timeout 15 --retry 2 --output "$2" "$1")
  elif command -v wget >/dev/null; then
    get=(wget --no-verbose --connect-timeout=15 --tries=3 --output-document="$2" "$1")
  else
    die "a download needs curl or wget; or $3"
  fi
  if ! reason=$("${get[@]}" 2>&1); then
    rm -f -- "$2"
    if [[ -n $proxy ]]; then
      # Its address may have a password.
      [[ $proxy != *//*@* ]] || proxy=${proxy%%//*}//${proxy##*@}
      proxy="through the proxy $proxy"
    else
      proxy="without a proxy (if this network has one, set https_proxy)"
    fi
    die "cannot download $1 $proxy: $(tail -n 1 <<<"$reason"); or $3"
  fi
}

# Ends unless a file has a checksum.
#
#   verify PROGRAM FILE CHECKSUM URL
verify() {
  local found
  if has "$1"; then
    found=$("$1" "$2")
  else
    found=$(shasum -a "${1//[!0-9]/}" "$2") || die "a download needs $1 or shasum"
  fi
  found=${found%% *}
  [[ $found == "$3" ]] && return
  rm -f -- "$2"
  die "$4 has a wrong checksum, and was deleted: $found instead of $3. The download was cut or changed: try again," \
    "or without the proxy or mirror"
}

# Downloads an archive with one folder in it, and moves that to $own_tools.
#
#   bring NAME URL PROGRAM CHECKSUM WHAT THE USER CAN DO INSTEAD
bring() {
  local place=$own_tools/.new.$$ unpacked
  trap "rm -rf -- $(printf %q "$place")" EXIT # of the subshell that prints the path
  mkdir -p -- "$place/folder" || die "cannot write to $own_tools; $5"
  download "$2" "$place/archive" "$5"
  verify "$3" "$place/archive" "$4" "$2"
  tar -xzf "$place/archive" -C "$place/folder" || die "cannot unpack $2; $5"
  unpacked=("$place/folder"/*)
  [[ -d $own_tools/$1 ]] || mv -- "${unpacked[0]}" "$own_tools/$1"
}

# Prints the home of a JDK 25 that it installs: that of the system's packages if the user may do so, or else the newest of
# Adoptium in a folder of the user.
install_jdk() {
  local architecture system=linux home=$own_tools/jdk-25 api answer url checksum package=openjdk-25-jdk-headless
  [[ ${SAMPO_SETUP:-on} != off && -d $root/src ]] || die "no JDK 25 found: $jdk_by_hand"
  if [[ $(id -u) == 0 && -z ${SAMPO_JDK_API:-} ]] && command -v apt-get >/dev/null \
    && [[ -n $(apt-cache show --quiet=2 "$package" 2>/dev/null) ]]; then
    say "no JDK 25 found: installing $package"
    if apt-get install -y -q "$package" >"${TMPDIR:-/tmp}/sampo-apt.log" 2>&1 </dev/null && home_of_jdk 25; then return; fi
    say "apt could not: $(tail -n 1 "${TMPDIR:-/tmp}/sampo-apt.log")"
  fi
  case $(uname -m) in
    x86_64) architecture=x64 ;;
    arm64) architecture=aarch64 ;;
    *) architecture=$(uname -m) ;;
  esac
  [[ $(uname -s) != Darwin ]] || system=mac
  api="https://api.adoptium.net/v3/assets/latest/25/hotspot?architecture=$architecture&image_type=jdk&os=$system&vendor=eclipse"
  api=${SAMPO_JDK_API:-$api}
  say "no JDK 25 found: downloading Eclipse Temurin 25 to $own_tools/jdk-25 (200 MB)"
  mkdir -p -- "$own_tools" || die "cannot write to $own_tools; $jdk_by_hand"
  download "$api" "$own_tools/.answer.$$" "$jdk_by_hand"
  answer=$(tr -d ' \n\r\t' <"$own_tools/.answer.$$")
  rm -f -- "$own_tools/.answer.$$"
  [[ $answer =~ \"package\":\{([^}]*)\} ]] && answer=${BASH_REMATCH[1]} || answer=
  [[ $answer =~ \"link\":\"([^\"]+)\" ]] && url=${BASH_REMATCH[1]}
  [[ $answer =~ \"checksum\":\"([0-9a-f]{64})\" ]] && checksum=${BASH_REMATCH[1]}
  [[ -n ${url:-} && -n ${checksum:-} ]] || die "$api names no JDK; $jdk_by_hand"
  bring jdk-25 "$url" sha256sum "$checksum" "$jdk_by_hand"
  [[ ! -d $home/Contents/Home ]] || home=$home/Contents/Home
  printf '%s\n' "$home"
}

# Prints the path of Maven. Downloads it if there is none, or only one that is older than pom.xml requires.
find_maven() {
  local lack="Maven is not installed"
  if command -v mvn >/dev/null; then
    # Without a JDK in the PATH, Maven tells no version. Then the build checks it.
    [[ $(mvn -B --version 2>/dev/null) =~ Apache\ Maven\ (3\.[0-9]\.[0-9]+) ]] || { command -v mvn && return; }
    lack="Maven ${BASH_REMATCH[1]} is older than 3.10"
  fi
  if [[ ! -x $own_tools/$maven/bin/mvn ]]; then
    [[ ${SAMPO_SETUP:-on} != off ]] || die "$lack: $maven_by_hand"
    say "$lack: downloading ${maven##*-} to $own_tools/$maven (9 MB)"
    bring "$maven" "${SAMPO_MAVEN_URL:-https://archive.apache.org/dist/maven/maven-3/${maven##*-}/binaries/$maven-bin.tar.gz}" \
      sha512sum "$maven_sha512" "$maven_by_hand"
  fi
  printf '%s\n' "$own_tools/$maven/bin/mvn"
}

# Sets proxy to the options by which Maven uses the proxy that the variables of this process name. Maven itself does not
# read them. Settings of the user come first.
maven_proxy() {
  local name url host
  proxy=()
  ! grep -qs '<proxy>' "${HOME:-}/.m2/settings.xml" || return 0
  for name in http https; do
    url=${name}_proxy
    url=${!url:-}
    [[ $name == http || -n $url ]] || url=${HTTPS_PROXY:-}
    url=${url#*://} url=${url##*@} url=${url%%/*}
    [[ $url == *:* ]] || continue
    proxy+=("-D$name.proxyHost=${url%:*}" "-D$name.proxyPort=${url##*:}")
  done
  ((${#proxy[@]} == 0)) || proxy+=(-Daether.connector.http.useSystemProperties=true)
}
