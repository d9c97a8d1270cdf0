#!/bin/bash
# What users' scripts do, on a swarm of one node with a real engine. keep.sh records each release's
# results in its script.txt, and ReleaseScriptTest requires them of a swarm that was upgraded from it.
# Arguments: the release's format, and the engine's address. Steps print nothing that depends on
# timing or IDs. After adding a step, record the releases that it applies to.
# shellcheck disable=SC2016
format=$1
export ENGINE=$2 DOCKER_CONFIG=$PWD/client
unset DOCKER_HOST DOCKER_CONTEXT SKEP_HOST
docker() { case $1 in -H | context) command docker "$@" ;; *) command docker -H unix:///run/skep/skep.sock "$@" ;; esac }
soon() { for _ in $(seq 240); do eval "$1" >/dev/null 2>&1 && return; sleep 0.5; done && echo "never: $1"; }
status() { "$@" >>steps.log 2>&1; echo "exit $?"; }
containers() { docker -H "$ENGINE" ps -q --filter "label=com.docker.swarm.service.name=$1"; }
runs() { soon "[ \$(containers $1 | wc -l) = $2 ] && [ \$(docker service ps $1 | grep -c 'Running  *Running') = $2 ]"; }
spec() { docker service inspect -f "$2" "$1"; }
create() { docker service create -d --no-resolve-image --init --update-monitor 1ms --rollback-monitor 1ms --name "$@"; }
# Arguments: the first format that has the step's commands, its title, and the commands.
step() {
  [ "$format" -ge "$1" ] || return 0
  echo "# $2"
  eval "$3" 2>>steps.log </dev/null
}

for old in $(docker service ls -q); do docker service rm "$old" >/dev/null; done
docker -H "$ENGINE" tag busybox shop:v4
soon 'docker node ls | grep -q Ready'

step 1 'create and scale' '
  status create web --replicas 2 -e A=1 busybox sleep 999; runs web 2
  status docker service scale -d web=1; runs web 1
  docker service ls --format "{{.Name}} {{.Mode}} {{.Replicas}} {{.Image}}"
  status create web busybox'
step 1 'update and roll back' '
  status docker service update --no-resolve-image -d --env-add A=2 web
  soon "spec web {{.UpdateStatus.State}} | grep -x completed"
  status skep rollback web; spec web "{{.Spec.TaskTemplate.ContainerSpec.Env}}"
  soon "spec web {{.UpdateStatus.State}} | grep completed"; runs web 1
  status skep rollback --revision 999 web; status skep rollback none'
step 1 'ask' '
  status skep health; status skep why web; status skep why none; status skep revisions web
  status skep log --service web; status skep api GET /services/none'
step 1 'a context of Docker that leads elsewhere' '
  docker context create far --docker "host=unix://$PWD/none.sock" >/dev/null
  docker context use far >/dev/null; status skep health; docker context use default >/dev/null'
step 1 'a plain container that mounts the socket' '
  docker create --name plain -v "${ENGINE#unix://}:/var/run/docker.sock" busybox true >/dev/null
  docker -H "$ENGINE" inspect -f "{{range .Mounts}}{{.Source}}{{end}}" plain | grep -cx "${ENGINE#unix://}"
  status docker rm plain'
step 1 'start-first on a local volume' '
  status create db --label io.skep.data.move=never --update-order start-first --mount src=data,dst=/data \
    busybox sh -c "echo start >>/data/log; trap \"echo stop >>/data/log; exit\" TERM; sleep 999 & wait"
  runs db 1; status docker service update --no-resolve-image -d --force db
  soon "spec db {{.UpdateStatus.State}} | grep -x completed"; runs db 1
  docker -H "$ENGINE" exec "$(containers db)" cat /data/log | xargs'
step 1 'prune the volume of a stopped service' '
  status docker service scale -d db=0; runs db 0
  docker -H "$ENGINE" container prune -f >/dev/null
  status env DOCKER_API_VERSION=1.41 docker -H unix:///run/skep/skep.sock volume prune -f
  docker -H "$ENGINE" volume ls -q | grep -cx data; status docker service rm db'
step 2 'back up, export and verify' '
  skep backup backup.age >backup.key; echo "exit $?"
  status skep export -o history.ndjson; status skep verify history.ndjson; status skep verify none'
step 2 'undo a removal' '
  status docker service rm web; soon "[ -z \"\$(containers web)\" ]"
  status skep undo --yes "$(skep undo | tee -a steps.log | awk "/web/ && /remov/ {id = \$1} END {print id}")"
  runs web 1'
step 3 'deploy an image that is in no registry' '
  cat >shop.yaml <<END
services:
  worker:
    image: shop:v4
    command: sleep 999
    init: true
    shm_size: 32m
END
  status skep deploy -c shop.yaml shop; runs shop_worker 1
  spec shop_worker "{{.Spec.TaskTemplate.ContainerSpec.Image}}" | sed "s/[0-9a-f]\{12,\}/ID/g"
  docker -H "$ENGINE" inspect -f "{{.HostConfig.ShmSize}}" "$(containers shop_worker)"
  spec shop_worker "{{with .Spec.TaskTemplate.RestartPolicy}}{{.Condition}}{{end}}"
  status skep deploy -c shop.yaml shop; spec shop_worker "{{if .PreviousSpec}}updated{{else}}unchanged{{end}}"'
step 3 'a key that is not supported' '
  sed "s/shm_size: 32m/mac_address: 02:42:ac:11:00:09/" shop.yaml >mac.yaml
  status skep deploy --dry-run -c mac.yaml mac'
step 3 'a scheduled job whose first run fails' '
  echo "services: {job: {image: busybox, command: [\"false\"], deploy: {mode: replicated-job,
    restart_policy: {condition: none}, labels: {io.skep.cron: \"@daily\"}}}}" >job.yaml
  status skep deploy -c job.yaml nightly; status docker service rm nightly_job'
step 3 'remove the containers of Compose beside a stack of their name' '
  echo "services: {app: {image: busybox, network_mode: none}}" >old.yaml
  compose() { DOCKER_HOST=unix:///run/skep/skep.sock docker-compose -p old -f old.yaml "$@"; }
  status compose create
  status create old_app --label com.docker.stack.namespace=old busybox sleep 999; runs old_app 1
  status compose down; docker -H "$ENGINE" ps -aq --filter name=old-app | wc -l
  containers old_app | wc -l; status docker service rm old_app'
step 3 'docker stop for a service of a Compose file' '
  echo "services: {app: {image: busybox, command: sleep 999, init: true, restart: always}}" >held.yaml
  status skep deploy -c held.yaml --resolve-image never held; runs held_app 1
  first=$(docker service ps -q held_app); status docker stop "$(containers held_app)"
  soon "docker service ps -q held_app | grep -v $first"; runs held_app 1
  status docker service rm held_app'
step 3 'a one-off command' 'skep run web -- sh -c "echo \$A; exit 3"; echo "exit $?"'
step 3 'drain the only node' '
  node=$(docker node ls -q); status skep drain --deadline 5s "$node"
  docker node inspect -f "{{.Spec.Availability}}" "$node"'
