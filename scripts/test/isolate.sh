# Process 1 of a test worker's namespaces (see isolatedPool.ts). Hides the machine's containers, runs the worker, and stays to
# collect orphans. Usage: sh isolate.sh private|shared COMMAND...
set -e
if [ $$ != 1 ]; then
  echo 'isolate.sh changes mounts and interfaces, so it runs only in the namespaces that isolatedPool.ts creates.' >&2
  exit 2
fi
network=$1
shift

# An ordinary user cannot unmount what the machine mounted, but can cover it, or cover the closed folder above it.
hide() {
  umount --lazy "$1" 2>/dev/null && return
  path=$1
  while [ ! -e "$path" ]; do path=$(dirname "$path"); done
  if [ "$path" = "$1" ]; then
    mount --bind /dev/null "$path"
  elif [ ! -x "$path" ]; then
    mount -t tmpfs tmpfs "$path"
  fi
}

read -r outside_pid rest </proc/self/stat
mount -t proc proc /proc

# A container may end meanwhile, so a failure here is not an error.
for mounted in $(awk '$4 ~ /^net:/ { print $5 }' /proc/self/mountinfo); do hide "$mounted" || :; done
mkdir -p /run/netns 2>/dev/null || :
if [ -d /run/netns ]; then mount -t tmpfs tmpfs /run/netns; fi

# One interface with a default route that leads nowhere. No test has a pool in this network.
if [ "$network" = private ]; then
  PATH=$PATH:/usr/sbin:/sbin ip -batch - <<EOF
link set lo up
link add eth0 type veth peer name nowhere
address add 198.19.255.2/24 dev eth0
link set nowhere up
link set eth0 up
route add default via 198.19.255.1
EOF
fi

# An ordinary user's tests must not keep the capabilities that the steps above needed.
[ "$(id -u)" = 0 ] || set -- setpriv --inh-caps=-all --ambient-caps=-all "$@"

# Tests name files in shared folders after their process id, so the worker gets an id that is unique on the machine.
{ echo $((outside_pid - 1)) >/proc/sys/kernel/ns_last_pid; } 2>/dev/null || :
# Linux can share the CPU between sessions, and each service of a test host has one. In a common session, the other files would starve.
setsid "$@" &
# Ctrl-C does not reach that session, but the end of process 1 ends it.
trap 'exit 1' HUP INT TERM
wait $!
