# shellcheck shell=bash
# Boots a copy of a system with systemd, and clears up behind it when standard input ends. Each line
# of input boots it again. Needs a mount namespace of its own.
# $1: the host's folder; $2: its name; $3: the system, which stays as it is;
# $4: the address of its name server; $5, if not empty: a folder that it shares with this machine.
folder=$1
mkdir "$folder"/{root,upper,work,docker}
mount -t overlay -o "lowerdir=$3,upperdir=$folder/upper,workdir=$folder/work" overlay "$folder/root" || exit
echo "$2" >"$folder/root/etc/hostname"
rm -f "$folder/root/etc/resolv.conf"
echo "nameserver $4" >"$folder/root/etc/resolv.conf"
: >"$folder/root/etc/machine-id"

# Each systemd takes the control groups in which it starts for its own.
groups=()
while IFS=: read -r _ controllers path; do
  if [ -n "$controllers" ]; then kind=(-t cgroup -O "$controllers"); else kind=(-t cgroup2); fi
  mounted=$(findmnt -fno TARGET "${kind[@]}") && groups+=("$mounted$path/${folder##*/}")
done </proc/self/cgroup
boot() {
  (
    trap - INT TERM HUP
    for group in "${groups[@]}"; do
      mkdir "$group"
      [ ! -e "$group/cpuset.effective_cpus" ] || cp "$group"/../cpuset.{cpus,mems} "$group"
      echo "$BASHPID" >"$group/cgroup.procs"
    done
    SYSTEMD_SECCOMP=0 SYSTEMD_NSPAWN_API_VFS_WRITABLE=network SYSTEMD_NSPAWN_USE_CGNS=1 SYSTEMD_NSPAWN_LOCK=0 \
      exec systemd-nspawn --quiet --boot --directory "$folder/root" --machine "${folder##*/}" --hostname "$2" \
      --register=no --keep-unit --private-network --capability=all --console=read-only \
      --bind "$folder/docker:/var/lib/docker" ${5:+"--bind=$5"}
  ) &
  machine=$!
}
power_off() {
  init=
  if read -r init _ <"/proc/$machine/task/$machine/children" || [ -d "/proc/$machine" ]; then
    kill -KILL "${init:-$machine}"
  fi
  wait
  find "${groups[@]}" -depth -type d -exec rmdir {} +
}
boot "$@"
trap '' INT TERM HUP
while read -r _; do
  power_off
  boot "$@"
done
power_off
umount -l "$folder/root"
rm -rf --one-file-system "$folder"
