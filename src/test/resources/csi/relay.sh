#!/bin/sh
# The plugin of the CSI test driver. $1: the socket of the test JVM, which answers the calls; $2:
# where to offer the shell through which that JVM mounts.
export PATH=/bin
rm -f "$2"
socat "UNIX-LISTEN:$2,fork" EXEC:/bin/sh,nofork &
until [ -S "$2" ]; do sleep 0.01; done
exec socat UNIX-LISTEN:/run/docker/plugins/csi.sock,fork,unlink-early "UNIX-CONNECT:$1"
