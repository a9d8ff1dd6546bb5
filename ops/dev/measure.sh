# shellcheck shell=bash
# Functions of the scripts that measure clusters. This file is sourced after lib.sh, never run.

# Runs a load and prints the report of the load generator, one line of JSON.
#
#   load ENDPOINTS put --clients 100 ..
load() {
  local line
  line=$("$root/ops/sampo" bench "${@:2}" --endpoints="$1" -w json) || true
  report "$line" "${*:2}"
}

# Checks and prints a report of the load generator.
report() { # the report, the load
  [[ $1 == "{"* ]] || die "no figures for: bench $2"
  [[ $1 == *'"errors":0,'* ]] \
    || say "bench $2: $(field errors <<<"$1") errors: $(sed 's/.*"errors_by_text":\({[^}]*}\).*/\1/' <<<"$1")"
  printf '%s\n' "$1"
}

# Prints a number of a report.
field() { sed -n 's/.*"'"$1"'":\([-0-9.]*\).*/\1/p'; }

median() {
  sort -n | awk '{ v[NR] = $1 } END { if (NR) printf "%.10g\n", (v[int((NR + 1) / 2)] + v[int(NR / 2) + 1]) / 2 }'
}

ratio() { awk -v a="$1" -v b="$2" 'BEGIN { if (b > 0) printf "%.2f", a / b; else printf "-" }'; }
thousands() { printf '%.0f' "$1" | sed -E ':a; s/([0-9])([0-9]{3})($|,)/\1,\2\3/; ta'; }

# Prints the processor time in us that some processes have used.
processor_us() { # their ids
  local pid
  for pid; do sed 's/.*) //' "/proc/$pid/stat"; done \
    | awk -v hz="$(getconf CLK_TCK)" '{ ticks += $12 + $13 } END { printf "%.0f\n", ticks * 1000000 / hz }'
}

# Prints a row of a Markdown table.
row() {
  printf '|'
  printf ' %s |' "$@"
  printf '\n'
}

ask() { # endpoint, method of Maintenance, request; prints the answer
  http_send 5 "${1##*:}" POST "/v3/maintenance/$2" "$3" || die "$1 does not answer"
}

id_in() { sed -n 's/.*"'"$1"'": *"\([0-9]*\)".*/\1/p'; }

# Makes the first member the leader.
lead() { # endpoints
  local members member status first
  IFS=, read -ra members <<<"$1"
  first=$(ask "${members[0]}" status '{}' | id_in member_id)
  for member in "${members[@]}"; do
    status=$(ask "$member" status '{}')
    if [[ $(id_in leader <<<"$status") == "$(id_in member_id <<<"$status")" ]]; then
      [[ $(id_in leader <<<"$status") == "$first" ]] \
        || ask "$member" transfer-leadership "{\"targetID\":\"$first\"}" >/dev/null
      return
    fi
  done
  die "no member of $1 leads"
}

# Describes this machine, with the file system of a folder.
machine() {
  printf '%s cores of %s, %s GB, Linux %s, %s, JDK %s' \
    "$(nproc)" \
    "$(sed -n '/^model name/{s/^[^:]*: //p;q}' /proc/cpuinfo)" \
    "$(awk '/^MemTotal/ { printf "%.0f", $2 / 1048576 }' /proc/meminfo)" \
    "$(uname -r)" \
    "$(df --output=fstype -- "$1" | tail -n 1)" \
    "$(sed -n 's/^JAVA_VERSION="\(.*\)"/\1/p' "$jdk/release")"
}
