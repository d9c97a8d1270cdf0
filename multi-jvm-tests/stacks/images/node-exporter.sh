# shellcheck shell=bash
debian prometheus-node-exporter
account nobody 65534 home
change 'USER nobody' 'ENTRYPOINT ["prometheus-node-exporter"]'
