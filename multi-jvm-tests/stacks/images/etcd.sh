# shellcheck shell=bash
debian etcd-server etcd-client
change 'CMD ["etcd"]' 'EXPOSE 2379 2380'
