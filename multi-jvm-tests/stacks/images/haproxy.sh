# shellcheck shell=bash
debian haproxy
account haproxy 99 var/lib/haproxy
change 'USER haproxy' 'CMD ["haproxy", "-W", "-db", "-f", "/usr/local/etc/haproxy/haproxy.cfg"]'
