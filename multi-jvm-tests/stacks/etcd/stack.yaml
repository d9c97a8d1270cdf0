# Three members of etcd in one service, which know each other by templated host names.
version: "3.9"
services:
  etcd:
    image: etcd:v3
    hostname: "etcd-{{.Task.Slot}}"
    environment:
      RELEASE: "${RELEASE:-1}"
      ETCD_NAME: "etcd-{{.Task.Slot}}"
      ETCD_DATA_DIR: /etcd-data
      ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
      ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: "http://etcd-{{.Task.Slot}}:2380"
      ETCD_ADVERTISE_CLIENT_URLS: "http://etcd-{{.Task.Slot}}:2379"
      ETCD_INITIAL_CLUSTER: etcd-1=http://etcd-1:2380,etcd-2=http://etcd-2:2380,etcd-3=http://etcd-3:2380
      ETCD_HEARTBEAT_INTERVAL: 250
      ETCD_ELECTION_TIMEOUT: 1500
    volumes: ["data:/etcd-data"]
    deploy:
      replicas: 3
      placement: {max_replicas_per_node: 1}
volumes:
  data:
