# shellcheck shell=bash
# Redis as Compose files expect it: it may write to a directory of root's, and /data is a VOLUME.
debian redis-server redis-tools
mkdir data
change 'WORKDIR /data' 'VOLUME /data' 'CMD ["redis-server", "--protected-mode", "no"]' 'EXPOSE 6379'
