#!/bin/sh
# Answers one request of an engine to a volume and log plugin. Volumes are folders below /data, and
# all logs go to a file in the volume "logs".
read -r _ route _
length=0
while read -r name value && [ -n "$value" ]; do
  [ "$name" != Content-Length: ] || length=${value%?}
done
body=$(head -c "$length")
field() { printf '%s' "$body" | sed -n "s/.*\"$1\":\"\([^\"]*\)\".*/\1/p"; }

volume=$(field Name)
answer='{}'
case $route in
/VolumeDriver.Create) mkdir -p "/data/$volume" ;;
/VolumeDriver.Mount | /VolumeDriver.Path) answer="{\"Mountpoint\":\"/data/$volume\"}" ;;
/VolumeDriver.Get)
  answer='{"Err":"no such volume"}'
  [ ! -d "/data/$volume" ] || answer="{\"Volume\":{\"Name\":\"$volume\"}}"
  ;;
/LogDriver.StartLogging)
  mkdir -p /data/logs
  setsid cat "$(field File)" >>/data/logs/all 2>&1 &
  ;;
esac
printf 'HTTP/1.0 200 OK\r\nContent-Length: %s\r\n\r\n%s' "${#answer}" "$answer"
