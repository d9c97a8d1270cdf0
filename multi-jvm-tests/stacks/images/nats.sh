# shellcheck shell=bash
debian nats-server
change 'ENTRYPOINT ["nats-server"]'
