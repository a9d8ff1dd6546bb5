# shellcheck shell=bash
# Functions that the scripts of this folder share. This file is sourced, never run.
#
# It works with bash 3.2 and the programs of macOS too, which has Perl for the system calls of flock, setsid and timeout.

root=$(CDPATH= cd -P -- "$(dirname -- "${BASH_SOURCE[0]}")/.." && pwd)
target=$root/target
commands=ops # where the user finds the commands
# A package (ops/package) has the jar, its caches and a runtime in lib, and the commands in bin.
if [[ -d $root/lib/runtime ]]; then
  target=$root/lib
  printf -v commands %q "$root/bin"
fi
jar=$target/sampo.jar
utf8_locale=C.UTF-8
[[ $OSTYPE != darwin* ]] || utf8_locale=en_US.UTF-8

# Writes a line to stderr, if anybody still reads that.
say() { printf '%s\n' "$*" >&2 || true; }

die() {
  say "$(basename -- "$0"): $*"
  exit 1
}

has() { command -v "$1" >/dev/null; }

has_proc() { [[ -r /proc/self/cmdline ]]; }

# Ends unless there is each program, or Perl in its place.
require_or_perl() {
  local program
  for program; do has "$program" || has perl || die "neither $program nor perl is in the PATH: install one of them"; done
}

# Locks an open file until all processes have closed it. With -n, it fails instead of waiting for another lock.
#
#   lock_descriptor [-n] DESCRIPTOR
lock_descriptor() {
  require_or_perl flock
  if has flock; then
    flock "$@"
  else
    LC_ALL=C perl -MFcntl=:flock -e \
      'open(my $file, ">&=", pop) or die "$!\n"; exit !flock($file, LOCK_EX | (@ARGV ? LOCK_NB : 0))' -- "$@"
  fi
}

is_file_locked() { ! lock_descriptor -n 7 7<>"$1"; } # NFS locks only a file that is open for writing

# Installs the Debian packages of missing programs if the user has the permission.
#
#   install_if_missing PROGRAM=PACKAGE.. -- WHAT IS SKIPPED WITHOUT THEM
install_if_missing() {
  local missing=()
  for (( ; $# > 0; )); do
    [[ $1 != -- ]] || break
    command -v "${1%%=*}" >/dev/null || missing+=("${1#*=}")
    shift
  done
  if ((${#missing[@]} == 0)); then return 0; fi
  if [[ $(id -u) == 0 && ${SAMPO_SETUP:-on} != off ]] && command -v apt-get >/dev/null; then
    say "installing ${missing[*]}"
    if { apt-get install -y -q "${missing[@]}" \
      || { apt-get update -q && apt-get install -y -q "${missing[@]}"; }; } \
      >"${TMPDIR:-/tmp}/sampo-apt.log" 2>&1 </dev/null; then
      return 0
    fi
    say "apt could not: $(tail -n 1 "${TMPDIR:-/tmp}/sampo-apt.log")"
  fi
  say "without ${missing[*]}: ${*:2} will be skipped"
}

# Prints its arguments, separated by commas.
joined() {
  local IFS=,
  printf '%s\n' "$*"
}

# Prints the feature version of the JDK in a folder, or nothing if the folder has no JDK.
jdk_feature() {
  local line
  [[ -x $1/bin/java && -r $1/release ]] || return 0
  while IFS= read -r line; do
    [[ $line =~ ^JAVA_VERSION=\"([0-9]+) ]] || continue
    printf '%s\n' "${BASH_REMATCH[1]}"
    return
  done <"$1/release"
}

# Prints the home of a JDK 25, or of another version. Without a JDK 25, it installs one. Otherwise it fails.
find_jdk() {
  local feature=${1:-25}
  if [[ $feature == 25 && -x $target/runtime/bin/java ]]; then
    printf '%s\n' "$target/runtime"
  elif ! home_of_jdk "$feature"; then
    [[ $feature == 25 ]] || return 1
    source "$root/ops/setup.sh"
    install_jdk
  fi
}

# Prints the home of a JDK of a version that is on this machine. Fails if there is none.
home_of_jdk() {
  local home
  for home in "${JAVA_HOME:-}" "${JAVA25_HOME:-}" /usr/lib/jvm/* /usr/java/* /opt/* /opt/java/* \
    "${HOME:-}"/.sdkman/candidates/java/* "${HOME:-}"/.jdks/* "${HOME:-}"/.local/share/mise/installs/java/* \
    "${XDG_DATA_HOME:-${HOME:-}/.local/share}"/sampo/tools/* /Library/Java/JavaVirtualMachines/*/Contents/Home \
    "${HOME:-}"/Library/Java/JavaVirtualMachines/*/Contents/Home \
    {/opt/homebrew,/usr/local}/opt/openjdk*/libexec/openjdk.jdk/Contents/Home \
    "${XDG_DATA_HOME:-${HOME:-}/.local/share}"/sampo/tools/*/Contents/Home; do
    if [[ -n $home && $(jdk_feature "$home") == "$1" ]]; then
      printf '%s\n' "$home"
      return
    fi
  done
  return 1
}

# Sets memory to the MiB that this process may use: those of the machine, or the smallest limit of its cgroups. Starts no
# process on Linux, and has 0 if nothing says how many.
#
#   read_memory [FOLDER THAT HAS proc AND sys]
read_memory() {
  local name value rest path folder file bytes
  memory=0
  while read -r name value rest; do
    if [[ $name == MemTotal: ]]; then
      memory=$((value / 1024))
      break
    fi
  done 2>/dev/null <"${1:-}/proc/meminfo" || true
  if ((memory == 0 && $# == 0)) && bytes=$(PATH=$PATH:/usr/sbin sysctl -n hw.memsize 2>/dev/null); then
    memory=$((bytes >> 20))
  fi
  while IFS=: read -r rest name path; do
    case $name in
      "") folder=${1:-}/sys/fs/cgroup file=memory.max ;;
      memory) folder=${1:-}/sys/fs/cgroup/memory file=memory.limit_in_bytes ;;
      *) continue ;;
    esac
    # In a container, the path may be that of the machine, and the limit at the top.
    path=${path%/}
    while :; do
      if read -r bytes 2>/dev/null <"$folder$path/$file" && [[ $bytes =~ ^[0-9]{1,18}$ ]] \
        && ((memory == 0 || bytes >> 20 < memory)); then
        memory=$((bytes >> 20))
      fi
      [[ -n $path ]] || break
      path=${path%/*}
    done
  done 2>/dev/null <"${1:-}/proc/self/cgroup" || true
}

# Sets millicores to the smallest CPU limit of the cgroups of this process, or to 0 if there is none. Starts no process.
#
#   read_cpu_limit [DIRECTORY THAT HAS proc AND sys]
read_cpu_limit() {
  local rest name path group quota period
  millicores=0
  while IFS=: read -r rest name path; do
    [[ -z $name || ,$name, == *,cpu,* ]] || continue
    path=${path%/}
    while :; do
      group=${1:-}/sys/fs/cgroup${name:+/cpu}$path quota='' period=''
      read -r quota period <"$group/cpu.max" \
        || { read -r quota <"$group/cpu.cfs_quota_us" && read -r period <"$group/cpu.cfs_period_us"; } || true
      if [[ $quota/$period =~ ^[1-9][0-9]*/[1-9][0-9]*$ ]] && ((millicores == 0 || quota * 1000 / period < millicores)); then
        millicores=$((quota * 1000 / period))
      fi
      [[ -n $path ]] || break
      path=${path%/*}
    done
  done 2>/dev/null <"${1:-}/proc/self/cgroup" || true
}

# Sets heap to the largest heap of a member, unless SAMPO_HEAP does, and direct to its largest direct memory in MiB.
#
# The heap may take half of the memory, or of the member's share if SAMPO_LOCAL_MEMBERS run on this machine; the rest is
# for buffers and the page cache. It stays below the size at which references need twice the memory. It has at least
# 512 MiB if that leaves the 240 MiB that a member needs beside it, and never less than the 96 MiB that a member needs.
choose_heap() {
  local members=${SAMPO_LOCAL_MEMBERS:-1} share size=0
  [[ $members =~ ^[1-9][0-9]{0,3}$ ]] || die "SAMPO_LOCAL_MEMBERS is the number of members on this machine, not \"$members\""
  share=$((memory / members))
  heap=${SAMPO_HEAP:-}
  if [[ -z $heap ]]; then
    size=$((share / 2 > 28672 ? 28672 : share / 2 < 512 ? 512 : share / 2))
    if ((memory > 0 && memory - 240 < size)); then size=$((memory - 240)); fi
    if ((size < 96)); then size=96; fi
    heap=${size}m
  elif [[ $heap =~ ^([1-9][0-9]{0,8})([mMgG])$ ]]; then
    size=${BASH_REMATCH[1]}
    [[ ${BASH_REMATCH[2]} == [mM] ]] || size=$((size * 1024))
  fi
  direct=$(((share - size < size ? share - size : size) / 2))
  if ((direct < 256)); then direct=256; fi
}

# Whether the jar is missing or older than its sources. A training sets keep_jar, because it is for one jar.
needs_build() {
  [[ -d $root/src && -z ${keep_jar:-} ]] || return 1
  [[ -f $jar && -f $target/.built ]] || return 0
  [[ -n $(find "$root/pom.xml" "$root"/modules/*/pom.xml "$root/src/main" "$root"/modules/*/src/main -newer "$target/.built") ]]
}

# Builds the jar if necessary. A lock prevents two builds at the same time.
build_if_needed() {
  needs_build || return 0
  mkdir -p "$target"
  (
    lock_descriptor 9
    needs_build || exit 0
    build "$1"
  ) 9>"$target/.build-lock"
  (($? == 0)) || exit 1 # bash 3.2 goes on after a subshell has failed
}

# Deletes the classes of a build with another pom.xml. Maven keeps what it no longer builds or copies, so a class that has
# moved to another module would be in the jar twice.
forget_other_builds() {
  ! cmp -s "$root/pom.xml" "$target/.built-pom" || return 0
  rm -rf -- "$target"/{classes,test-classes,maven-status,generated-sources,protobuf-maven-plugin} "$root"/modules/*/target
  mkdir -p "$target"
  cp -- "$root/pom.xml" "$target/.built-pom"
}

# Builds the jar with the JDK in folder $1 and shows the current goal of Maven. All output goes to a log.
build() {
  local log=$target/build.log begun=$SECONDS goal mvn proxy feature
  source "$root/ops/setup.sh"
  mvn=$(find_maven)
  maven_proxy
  feature=$(jdk_feature "${JAVA_HOME:-/nonexistent}")
  [[ -z ${JAVA_HOME:-} || $feature == 25 ]] || say "JAVA_HOME is not a JDK 25, but ${feature:-no JDK}: taking $1"
  touch "$target/.building"
  forget_other_builds
  # Members that run go on with the jar that they have opened, but no new one starts from it after a failed build.
  rm -f -- "$jar"
  say "building Sampo; the first time Maven downloads its libraries"
  if ! JAVA_HOME=$1 JAVA25_HOME=$1 "$mvn" ${proxy[@]+"${proxy[@]}"} -B -ntp -f "$root/pom.xml" -Dmaven.test.skip -Dfast package 2>&1 \
    | tee "$log" | while IFS= read -r line; do
      [[ $line == *"--- "*":"*"("* ]] || continue
      goal=${line#*--- } goal=${goal%% (*}
      if [[ -t 2 ]]; then printf '\r\033[K  %3d s  %s' $((SECONDS - begun)) "$goal" >&2; fi
    done; then
    [[ ! -t 2 ]] || printf '\r\033[K' >&2
    grep -m 5 -F '[ERROR]' "$log" >&2 || tail -n 5 "$log" >&2
    die "the build failed; all of its output: $log"
  fi
  [[ ! -t 2 ]] || printf '\r\033[K' >&2
  say "built in $((SECONDS - begun)) s"
  mv "$target/.building" "$target/.built"
}

# Creates the AOT caches if there are none for this jar. They are optional and make starts faster. A lock prevents
# two trainings at the same time.
train_if_needed() {
  await_training
  needs_training || return 0
  (
    lock_descriptor 9
    is_trained || "$root/ops/dev/aot" || say "continuing without an AOT cache: members start more slowly. SAMPO_AOT=off skips the training"
  ) 9>"$target/.aot-lock"
}

# Waits for a training that is running, such as that of ops/cluster in the background.
await_training() {
  [[ -w $target/.aot-lock ]] || return 0
  is_file_locked "$target/.aot-lock" || return 0
  say "waiting for the training of the JVM"
  lock_descriptor 7 7<>"$target/.aot-lock"
}

# The training needs Linux and its programs.
needs_training() { [[ ${SAMPO_AOT:-on} == on && -d $root/src ]] && has_proc && has setsid && has realpath && ! is_trained; }

is_trained() { [[ $target/sampo.aot -nt $jar && $target/sampo-client.aot -nt $jar ]]; }

# Prints the path of Go. Fails if it is not installed.
find_go() { command -v go || command -v /usr/local/go/bin/go; }

# Builds a program of the Go module src/test/go, if there is Go. Prints its path, or nothing.
build_go() { # path of the program, package
  local go
  go=$(find_go) || return 0
  if [[ ! $1 -nt $root/src/test/go/go.mod ]]; then
    say "building ${1##*/} with Go"
    mkdir -p "$(dirname -- "$1")"
    (cd "$root/src/test/go" && timeout 600 "$go" build -o "$1" "$2") || { say "Go cannot build ${1##*/}" && return 0; }
    touch "$1"
  fi
  printf '%s\n' "$1"
}

# Whether a process accepts connections on a local port.
port_taken() { (exec 3<>"/dev/tcp/127.0.0.1/$1") 2>/dev/null; }

# Prints which process listens on a port. Processes of other users may be hidden.
port_owner() {
  local inode fd pid line
  inode=$(awk -v port="$(printf ':%04X' "$1")" \
    '$4 == "0A" && substr($2, length($2) - 4) == port { print $10; exit }' \
    /proc/net/tcp /proc/net/tcp6 2>/dev/null) || true
  if [[ -n $inode ]]; then
    fd=$(find /proc/[0-9]*/fd -lname "socket:\[$inode\]" -print -quit 2>/dev/null) || true # only on Linux
    pid=${fd#/proc/} pid=${pid%%/*}
  elif ! has_proc; then
    pid=$(PATH=$PATH:/usr/sbin lsof -nP -t -iTCP:"$1" -sTCP:LISTEN 2>/dev/null | sed -n 1p) || true
  fi
  if [[ -n ${pid:-} ]] && line=$(command_line_of "$pid"); then
    printf 'process %s (%s)\n' "$pid" "${line:0:60}"
  else
    printf 'another process\n'
  fi
}

# Sends an HTTP request to 127.0.0.1 and prints the body of the response. Fails after SECONDS.
#
#   http_send SECONDS PORT METHOD PATH [JSON [HEADER]]
http_send() {
  local limit=(timeout)
  has timeout || limit=(perl -e 'alarm shift; exec @ARGV')
  "${limit[@]}" "$1" bash -c '
    exec 3<>"/dev/tcp/127.0.0.1/$0" || exit 1
    printf "%s %s HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n" "$1" "$2" >&3
    [[ -z $4 ]] || printf "%s\r\n" "$4" >&3
    [[ -z $3 ]] || printf "Content-Type: application/json\r\nContent-Length: %s\r\n" "${#3}" >&3
    printf "\r\n%s" "$3" >&3
    while IFS= read -r line <&3 && [[ $line != $'"'\r'"' ]]; do :; done
    exec cat <&3' "${@:2:3}" "${5:-}" "${6:-}" 2>/dev/null
}

http_get() { http_send 2 "$1" GET "$2"; }

# Whether the member at a client port is healthy. The cheap check of the port comes first, because the
# members that are starting need the processor.
healthy() { port_taken "$1" && [[ $(http_get "$1" /health) == *'"health":"true"'* ]]; }

# Prints the arguments of a process, each with a space after it. Fails if there is no such process.
command_line_of() {
  local line
  if has_proc; then
    tr '\0' ' ' 2>/dev/null <"/proc/$1/cmdline"
  else
    # In another locale, ps would escape the characters of a path that are not ASCII.
    line=$(LC_ALL=$utf8_locale ps -ww -o args= -p "$1" 2>/dev/null) && printf '%s ' "$line"
  fi
}

# Whether a process is running and its command line contains all further arguments.
runs() {
  local pid=$1 line
  [[ -n $pid ]] || return 1
  line=$(command_line_of "$pid") || return 1
  shift
  local part
  for part in "$@"; do [[ $line == *"$part"* ]] || return 1; done
}
