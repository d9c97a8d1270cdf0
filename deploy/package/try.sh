#!/bin/bash
# "skep try-package": uses the packages in target/dist as an operator would, on fresh Debian machines
# with systemd and a Docker Engine but no Java. Needs root. SKEP_DEBIAN names a folder in which the
# fresh Debian is kept for later runs.
set -euo pipefail
. "$(dirname "$0")/try-machine.sh"
boot first
on '! command -v java'
engine() { on 'docker network ls; docker ps -aq; systemctl show -p MainPID docker; nft -s list ruleset 2>&1'; }
before=$(engine)

step "installation and quickstart"
time on 'apt-get install -qqy /dist/skep_*.deb && systemctl is-active skep'
[ "$(engine)" = "$before" ]
time on 'skep quickstart >/dev/null'
on 'skep help | grep -w why; ls /usr/share/doc/skep/deploy/monitoring/alerts.yaml; [ ! -e /usr/lib/skep/deploy/checkout ]'
on 'stat -c %G /run/skep/skep.sock | grep -x skep; skep config check; man skep-backup | grep -m 1 recipient'
on '. /usr/share/bash-completion/completions/skep; complete -p skep; systemd-analyze security skep | tail -n 1'
on 'grep -m 1 _skep_restore /usr/share/zsh/vendor-completions/_skep'
on 'grep -Em 1 daemon.jsa /proc/$(systemctl show -P MainPID skep)/maps'

step "networks, ports and secrets within the unit's limits"
swarm 'echo hush | docker secret create word - && docker network create -d overlay --opt encrypted back
  timeout 90 docker service create -q --name web --network back -p 8080:8080 --user 1000 --no-resolve-image \
    --secret source=word,uid=1000,mode=0400 --stop-grace-period 1s skep-sample httpd -f -p 8080 -h /run/secrets'
serves() {
  on 'timeout 5 busybox wget -qO- http://192.0.2.1:8080/word | grep hush
    docker exec $(docker ps -qf name=web) timeout 5 wget -qO- http://web:8080/word | grep hush'
}
soon serves
on skep doctor

step "restart, crash and installation over a running daemon keep the containers"
containers=$(on docker ps -q)
on systemctl stop skep
time on systemctl start skep
on 'systemctl kill --kill-whom=main -s KILL skep'
soon on skep health
on 'dpkg -i /dist/skep_*.deb >/dev/null'
soon serves
[ "$(on docker ps -q)" = "$containers" ]

step "the daemon outlives its engine"
daemon=$(on systemctl show -P MainPID skep)
on systemctl restart docker
soon serves
[ "$(on systemctl show -P MainPID skep)" = "$daemon" ]

step "one command admits a user of the group docker"
on 'useradd -m -G docker deploy; { su - deploy -c "skep health" 2>&1 || true; } | grep "skep context --user deploy"
  skep context --user deploy; su - deploy -c "docker node ls" | grep Leader'

step "a task that mounts /run gets its socket back after a live restore"
on 'echo "{\"live-restore\": true}" >/etc/docker/daemon.json; systemctl kill --kill-whom=main -s HUP docker'
swarm 'timeout 90 docker service create -q --name agent --no-resolve-image --stop-signal KILL \
  --mount type=bind,src=/run,dst=/host skep-sample sleep 9999'
agent=$(on docker ps -qf name=agent)
on 'systemctl stop docker.socket docker; systemctl start docker'
soon on "docker exec $agent grep 'task.sock /host/docker.sock' /proc/1/mountinfo"
swarm 'docker service rm agent'
soon on "! docker inspect $agent"

step "backup, by hand and by the timer's unit"
on 'skep backup /shared/first.age >/shared/key; grep -o "age1.*" /shared/key >/etc/skep/backup-recipients
  systemctl enable --now skep-backup.timer; systemctl start skep-backup
  cp /var/backups/skep/*.age /shared/nightly.age; docker save skep-sample >/shared/image.tar'

step "the usual socket becomes Skep's"
on 'skep docker-socket enable --yes; docker node ls | grep Leader'

step "remove and purge"
soon swarm 'docker service ls | grep 2/2'
before=$(on 'docker ps -q; systemctl show -p MainPID docker')
on 'apt-get remove -qqy skep; apt-get purge -qqy skep; [ ! -e /usr/lib/skep ]; [ ! -e /etc/skep ]
  [ ! -L /run/docker.sock ]; ! find /etc/systemd -name "*skep*" | grep .'
[ "$(on 'docker ps -q; systemctl show -p MainPID docker')" = "$before" ]
power_off

step "restore on a new machine"
boot second
on 'docker load -qi /shared/image.tar; apt-get install -qqy /dist/skep_*.deb; systemctl stop skep
  skep restore /shared/nightly.age --key-file /shared/key --advertise-addr 192.0.2.1; systemctl start skep'
soon serves
swarm 'docker node rm $(docker node ls -qf role=worker)' # the old manager

if ls "$dist"/*-linux-*.tar.gz >/dev/null 2>&1; then
  step "the tarball"
  on 'tar -C /opt -xf /dist/*-linux-*.tar.gz; /opt/skep-*/skep version'
fi
if ls "$dist"/*-client.tar.gz >/dev/null 2>&1; then
  step "the client alone"
  on 'tar -C /srv -xf /dist/*-client.tar.gz; JAVA_HOME=/usr/lib/skep/runtime /srv/skep-*-client/skep ps'
fi
if ls "$dist"/*-image.tar.gz >/dev/null 2>&1; then
  step "the image takes the same swarm over"
  on 'systemctl stop skep; docker load -qi /dist/*-image.tar.gz
    docker run -d --network host --pid host --cap-add NET_ADMIN --cap-add SYS_ADMIN --cap-add SYS_PTRACE \
      --security-opt apparmor=unconfined --security-opt systempaths=unconfined -v /run:/run -v /var/lib/skep:/var/lib/skep skep'
  soon on skep doctor
  swarm 'timeout 90 docker service update -q --force web'
  soon serves
fi
step "all passed"
