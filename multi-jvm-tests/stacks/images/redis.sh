# shellcheck shell=bash
debian redis-server redis-sentinel redis-tools
account redis 999 data
change 'USER redis' 'WORKDIR /data' 'CMD ["redis-server"]' 'EXPOSE 6379'
