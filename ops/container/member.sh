# shellcheck shell=bash
# This file is sourced, never run.

# Sets the variables in which the member of this container tells how to reach it (ContainerNotice.java), unless they have a value.
read_member() {
  local namespace file line name
  namespace=$(readlink /proc/self/ns/pid) || return 0
  for file in {/tmp,/dev/shm}/"sampo-member-${namespace//[^0-9]/}"; do
    [[ -r $file ]] || continue
    while IFS= read -r line; do
      name=${line%%=*}
      if [[ $name =~ ^(ETCD_[A-Z_]+|SAMPO_HEALTH_(URL|PID|STARTED)|SAMPO_ROOT_PASSWORD_FILE)$ && -z ${!name:-} ]]; then
        printf -v "$name" %s "${line#*=}"
      fi
    done <"$file"
    return
  done
}
