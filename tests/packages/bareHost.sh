# Boots a bare host under its own systemd: bareHost.sh NAME ROOT DISK SCRIPT. It runs as the first process of new namespaces.
# ROOT and DISK.files are never written to: all changes go to DISK, DISK.var and DISK.safe. SCRIPT runs on the host, before systemd.
set -eu
name=$1 root=$2 disk=$3 script=$4

echo "$name" >/proc/sys/kernel/hostname
mkdir -p "$disk"/{upper,work,top}
mount -t overlay overlay -o "lowerdir=$disk.files:$root,upperdir=$disk/upper,workdir=$disk/work" "$disk/top"
cd "$disk/top"

# A host whose disks lose unsynced writes has /var/lib on a second one, so that a sync there saves nothing in /etc.
if [ -d "$disk.var" ]; then
  mkdir -p "$disk.var"/{upper,work}
  mount -t overlay overlay -o "lowerdir=$root/var/lib,upperdir=$disk.var/upper,workdir=$disk.var/work" var/lib
fi
# No power cut damages the journal or the stores of the runtimes, which are not under test.
for path in var/log/journal var/lib/{docker,containerd,containers}; do
  mkdir -p "$path" "$disk.safe/$path"
  mount --bind "$disk.safe/$path" "$path"
done

# Of the kernel's parameters, the host can change only those of its network namespace.
mount -t proc proc proc
mount --bind proc/sys proc/sys
mount --bind proc/sys/net proc/sys/net
mount -o remount,bind,ro proc/sys
mount -t sysfs -o ro sysfs sys
mount -t cgroup2 cgroup2 sys/fs/cgroup
mount -t tmpfs -o mode=755 tmpfs run
mount -t tmpfs -o mode=755 tmpfs dev
cp -a /dev/{null,zero,full,random,urandom,tty} dev/
[ ! -e /dev/net/tun ] || cp -a --parents /dev/net/tun .
mkdir dev/pts
mount -t devpts -o newinstance,ptmxmode=666 devpts dev/pts
ln -s pts/ptmx dev/ptmx
cat /proc/sys/kernel/random/uuid >run/boot_id
mount --bind run/boot_id proc/sys/kernel/random/boot_id

if [ ! -s etc/machine-id ]; then
  tr -d - </proc/sys/kernel/random/uuid >etc/machine-id
  # No unit starts that would set up the kernel, devices or terminals.
  rm -rf usr/lib/systemd/system/*.target.wants usr/lib/systemd/system-generators
  # journald and the units that the default target wants are started.
  mkdir -p usr/lib/systemd/system/sysinit.target.wants
  ln -s ../systemd-journal{d,-flush}.service usr/lib/systemd/system/sysinit.target.wants
  ln -sf multi-user.target usr/lib/systemd/system/default.target
  # What the scripts of the packages would have done.
  echo docker:x:999: >>etc/group
  echo nobody:x:65534:65534::/:/bin/false >>etc/passwd
  echo nogroup:x:65534: >>etc/group
  touch etc/resolv.conf
  printf '%s\n' 'Package: libc6' 'Status: install ok installed' 'Version: 2.41' 'Architecture: all' 'Maintainer: -' 'Description: -' >var/lib/dpkg/status
  touch var/lib/dpkg/info/libc6.list
  for program in ip{,6}tables; do
    for verb in save restore; do ln -sf xtables-nft-multi "usr/sbin/$program-$verb"; done
  done
fi

mkdir -p mnt
pivot_root . mnt
hash -r
umount -l /mnt
mount --make-rshared /
bash -ec "$script"
exec setpriv --bounding-set=-sys_module,-sys_time,-sys_rawio \
  env -i container=test /usr/lib/systemd/systemd
