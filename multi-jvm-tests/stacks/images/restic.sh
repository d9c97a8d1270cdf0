# shellcheck shell=bash
# PostgreSQL with the programs of its official image that deploy/example/backup needs, and with those
# that the Dockerfile there installs, as test hosts reach no mirror.
# shellcheck source=/dev/null
name=postgres . "${here:?}/postgres.sh"
debian restic openssh-client bash coreutils findutils sed
ln -sf ../sbin/chroot usr/bin/chroot # in place of that of BusyBox
