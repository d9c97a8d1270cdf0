# shellcheck shell=sh
# The servers and clients of "skep try-host", for busybox and socat.
set +e

# Ports 80 answer with the task's host name and the client's address. Port 81 sends back what it
# gets. Ports 82 read a number, and answer after that many seconds.
# shellcheck disable=SC2016 # scripts for socat
serve() {
  socat TCP4-LISTEN:80,fork,backlog=64 SYSTEM:'echo $HOSTNAME $SOCAT_PEERADDR' &
  socat -t 10 UDP4-RECVFROM:80,fork,shut-null SYSTEM:'read -r _; echo $HOSTNAME $SOCAT_PEERADDR' &
  socat -t 10 TCP4-LISTEN:81,fork,backlog=64 PIPE &
  socat -t 2000 TCP4-LISTEN:82,fork,backlog=64 SYSTEM:'read -r n; sleep $n; echo answered' &
  socat -t 2000 UDP4-RECVFROM:82,fork SYSTEM:'read -r n; sleep $n; echo answered' &
  wait
}

# report KEY COMMAND: prints the key and the command's output on one line. Of an error of socat,
# only the cause is left.
report() {
  said=$(eval "$2" 2>&1 | sed 's/.* socat\[[0-9]*\] [EW] .*: //' | uniq | tr -s ' \n' ' ')
  echo "$1=${said:-no answer}"
}

# The first argument of these is HOST:PORT.
tcp() { socat -u -T 15 "TCP:$1,connect-timeout=15" -; }

udp() { echo | socat -t 15 - "UDP4:$1,null-eof,shut-none"; }

# Prints how many of 200,000 bytes come back.
large() { head -c 200000 /dev/zero | socat -t 15 -T 15 - "TCP:$1,connect-timeout=15" | wc -c; }

# The second argument of these is the number of seconds without a packet.
server_resumes() { echo "$2" | socat -t $(($2 + 30)) - "TCP:$1,shut-none"; }

client_resumes() { { sleep "$2" && echo 0; } | socat -t 30 - "TCP:$1,shut-none"; }

half_closed() { echo "$2" | socat -t $(($2 + 30)) - "TCP:$1"; }

late_udp() { echo "$2" | socat -t $(($2 + 30)) - "UDP4:$1,shut-none"; }

pings() { if busybox ping -c 1 -W 10 "$1" >/dev/null; then echo answered; fi; }

# resolve NAME [SERVER]
resolve() { busybox nslookup -type=a "$@" | sed -n '3,$s/^Address: //p'; }

# turns HOST:PORT PROTOCOL: prints the slots of the tasks that answer 30 times in a row.
turns() { for _ in $(seq 30); do "$2" "$1"; done | sed 's/^[a-z]*\.\([0-9]\).*/\1/' | tr -d '\n'; }

devices() { (cd /sys/class/net && echo eth*); }

# These two name no devices, as Docker Swarm numbers them in no fixed order.
addresses() {
  for device in $(devices); do
    echo "$(ip -4 addr show "$device" | awk '/inet/ {print $2}') mtu $(cat "/sys/class/net/$device/mtu");"
  done | sort
}

routes() { ip route | sed 's/ dev .*/;/'; }

mtu_to() { cat "/sys/class/net/$(ip route get "$1" | sed -n 's/.* dev \([^ ]*\).*/\1/p')/mtu"; }
