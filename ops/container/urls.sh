# shellcheck shell=bash
# Functions of a container that read the settings of its member. This file is sourced, never run.

# Prints the value that a setting of the member has, from its configuration file, its flag or its variable.
#
#   setting NAME FLAGS..
setting() {
  local name=$1 variable file
  shift
  if [[ $name != config-file ]]; then
    file=$(setting config-file "$@")
    if [[ -n $file ]]; then
      sed -nE "s/^[\"']?$name[\"']?: *[\"']?([^\"'# ]*).*/\\1/p" "$file"
      return
    fi
  fi
  while (($# > 0)); do
    case $1 in
      "--$name="* | "-$name="*)
        printf '%s\n' "${1#*=}"
        return
        ;;
      "--$name" | "-$name")
        printf '%s\n' "${2:-}"
        return
        ;;
    esac
    shift
  done
  variable=ETCD_${name//-/_}
  variable=${variable^^}
  printf '%s\n' "${!variable:-}"
}
