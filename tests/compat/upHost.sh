# Runs a script on a throwaway host for `hedgerow up`: upHost.sh BIN SCRIPT. It must be the first process of new mount, PID and
# network namespaces. A stand-in for systemctl starts and stops the agent; tests/packages runs the real one.
set -euo pipefail
[ $$ = 1 ]
bin=$1 script=$2

mount -t tmpfs -o mode=755 tmpfs /run
for top in /etc /opt /var; do
  mkdir -p "/run/layers$top"/{upper,work}
  mount -t overlay overlay -o "lowerdir=$top,upperdir=/run/layers$top/upper,workdir=/run/layers$top/work" "$top"
done
for empty in /etc/hedgerow /etc/cni /etc/systemd/system /opt/cni /var/lib/hedgerow; do
  mkdir -p "$empty"
  mount -t tmpfs -o mode=700 tmpfs "$empty"
done

ip link set lo up
ip link add eth0 up type veth peer name peer0
ip link set peer0 up
ip address add 192.0.2.1/24 dev eth0

mkdir -p /run/systemd/system /run/bin /opt/cni/bin
cp "$bin/hedgerow-ipam" /opt/cni/bin
touch /etc/systemd/system/hedgerow.service /run/bin/containerd
cat >/run/bin/systemctl <<'END'
#!/bin/bash
case $1 in
  enable | start)
    [ ! -e /run/agent.pid ] || exit 0
    hedgerow agent &>/run/agent.log &
    echo $! >/run/agent.pid
    ;;
  stop)
    read -r pid </run/agent.pid || exit 0
    kill "$pid"
    tail --pid "$pid" -s 0.1 -f /dev/null
    rm /run/agent.pid
    ;;
esac
END
chmod +x /run/bin/systemctl
export PATH=/run/bin:$bin:$PATH:/usr/sbin:/sbin
eval "$script"
