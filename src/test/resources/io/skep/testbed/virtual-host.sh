# shellcheck shell=bash
# Runs a virtual machine until standard input ends, and clears up behind it. It is the first process
# of a pid namespace, in the network namespace of a LAN. $1: the host's folder; $2: its name; $3: its
# address; $4: the folder with its disk, which stays as it is; $5: further arguments of its kernel.
folder=$1 name=$2 address=$3 system=$4
trap '' INT TERM HUP
hardware=$(printf '02:ca:fe:00:00:%02x' "${address##*.}")

ip tuntap add tap0 mode tap
ip link set tap0 master br0 up
# As at a provider, the host learns its address, its router and its name server by DHCP.
dnsmasq --no-daemon --conf-file=/dev/null --interface=br0 --leasefile-ro --no-ping \
  --dhcp-range="$address,static" --dhcp-host="$hardware,$address" \
  --no-resolv --no-hosts --host-record=outside.example.test,192.0.2.80 --address=/#/ &

ssh-keygen -q -t ed25519 -N '' -f "$folder/key"
# Clients use the one connection below; ProxyCommand keeps them from trying another way.
cat >"$folder/ssh.conf" <<END
HostName $address
User root
IdentityFile $folder/key
IdentityAgent none
UserKnownHostsFile $folder/known-hosts
StrictHostKeyChecking accept-new
BatchMode yes
LogLevel error
ControlPath $folder/ssh.sock
ProxyCommand false
END

# Emulating vector instructions or the kernel's defences against side channels would be slow, and
# code at random addresses would be translated again for each process.
TMPDIR=$folder qemu-system-x86_64 -nodefaults -no-user-config -display none -serial "file:$folder/console.log" \
  -machine q35 -accel tcg -cpu Westmere -smp 1 -m 2048 \
  -drive "file=$system/disk,format=raw,if=virtio,snapshot=on" \
  -netdev tap,id=lan,ifname=tap0,script=no,downscript=no -device "virtio-net-pci,netdev=lan,mac=$hardware,romfile=" \
  -smbios "type=11,value=io.systemd.credential:ssh.authorized_keys.root=$(cat "$folder/key.pub")" \
  -kernel "$system/kernel" -initrd "$system/initrd" \
  -append "root=/dev/vda rw console=ttyS0 quiet mitigations=off norandmaps cryptomgr.notests systemd.ssh_auto=no systemd.hostname=$name $5" &
machine=$!

while kill -0 $machine; do
  ssh -F "$folder/ssh.conf" -MN -o ProxyCommand=none -o ConnectTimeout=60 -o StreamLocalBindUnlink=yes \
    -o ServerAliveInterval=5 -o ServerAliveCountMax=60 \
    -L "$folder/docker.sock:/run/docker.sock" -L "$folder/skep.sock:/run/skep/skep.sock" "$name"
  sleep 2
done &

cat >/dev/null
jobs -p | xargs kill -KILL
ip link del tap0
rm -rf "$folder"
