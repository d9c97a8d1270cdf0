#!/bin/sh
# Prints what a container sees of its surroundings, as lines of "KIND: VALUE".
as() { sed "s|^|$1: |"; }
hostname | as hostname
hostname -i | tr ' ' '\n' | as 'hostname -i'
grep . /etc/hosts | as /etc/hosts
grep '^[a-z]' /etc/resolv.conf | as /etc/resolv.conf
ip -o -4 addr | while read -r _ device _ address _; do
  echo "interface: $address mtu $(cat "/sys/class/net/$device/mtu")"
done
ip route | awk '$1 == "default" {print $5}' | while read -r device; do
  ip -o -4 addr show dev "$device" | awk '{print "default route: from " $4}'
done
# The type of a disk's file system, and what is hidden of /proc and /sys, depend on the machine.
awk '$2 !~ "^(/host)?/(proc|sys)/" {print $2, substr($4, 1, 2), ($3 == "tmpfs" && $2 !~ "^/etc/(host|resolv)|sock$" ? $3 : "")}' /proc/mounts | as mount
awk '$2 !~ "^(/host)?/(proc|sys|dev)" {print $2}' /proc/mounts | while read -r path; do
  [ -S "$path" ] || stat -c 'file: %n %F %u:%g %a' "$path"
done
df -k /dev/shm | awk 'NR == 2 {print "limit: /dev/shm " $2}'
echo "limit: somaxconn $(cat /proc/sys/net/core/somaxconn)"
env | as environment
grep -E '^(Name|Uid|Gid|Groups|CapBnd|NoNewPrivs|Seccomp):' /proc/1/status | as 'first process'
