#!/bin/bash
# apt-repository.sh KEY DIRECTORY [DEB...]: adds packages to the apt repository in DIRECTORY, and
# signs it. KEY is a secret GnuPG key: its ID or user in your keyring, or a file with its export.
# Without packages, it only checks that the key can sign for this repository.
set -euo pipefail
key=${1:?usage: apt-repository.sh KEY DIRECTORY [DEB...]}
repository=$(realpath -m "${2:?usage: apt-repository.sh KEY DIRECTORY [DEB...]}")
shift 2
umask 022
work=$(mktemp -d)
trap 'gpgconf --homedir "$work" --kill all; rm -rf "$work"' EXIT

die() {
  echo "skep: $*" >&2
  exit 1
}

fingerprints() { gpg --batch --with-colons "$@" 2>/dev/null | awk -F : '/^(sec|pub):/ { getline; print $10 }'; }

if [ -f "$key" ]; then
  export GNUPGHOME=$work
  # An editor may have put a byte order mark before an armoured key.
  LC_ALL=C sed '1s/^\xef\xbb\xbf//' "$key" | gpg --batch --import 2>/dev/null || true
  signer=$(fingerprints --list-secret-keys) || true
else
  signer=$(fingerprints --list-secret-keys -- "$key") || true
fi
[ "$(wc -w <<<"$signer")" = 1 ] ||
  die "--signing-key: $key has $(wc -w <<<"$signer") secret keys (expected: the ID of one in your GnuPG keyring, or a file from 'gpg --export-secret-keys')"
[ ! -t 0 ] || export GPG_TTY=${GPG_TTY:-$(tty)}
sign() { gpg --quiet --batch --local-user "$signer" --digest-algo SHA512 --clearsign; }
sign <<<test >/dev/null || die "--signing-key: $key cannot sign (expected: a signing key that is valid and unlocked)"

if [ -f "$repository/skep.gpg" ]; then
  [ "$(fingerprints --show-keys "$repository/skep.gpg")" = "$signer" ] ||
    die "--signing-key: $key (expected: the key in $repository/skep.gpg, which hosts trust; replace that file to change the key)"
elif [ -n "$(ls -A "$repository" 2>/dev/null)" ]; then
  die "--repository: $repository has other files (expected: a repository of Skep, or a new directory)"
fi
[ $# -gt 0 ] || exit 0

# Hosts that have a version would never get other content under the same number.
pool=$repository/pool/main
for deb; do
  dpkg-deb --info "$deb" >/dev/null
  [ ! -e "$pool/${deb##*/}" ] || cmp -s "$deb" "$pool/${deb##*/}" ||
    die "$pool/${deb##*/} has other content (expected: a new version; delete the file if no host has it)"
done
mkdir -p "$pool" "$repository/dists/stable"
gpg --export --export-options export-minimal "$signer" >"$repository/skep.gpg"
for deb; do
  install -m 644 "$deb" "$pool/.new"
  mv "$pool/.new" "$pool/${deb##*/}"
done

cd "$repository"
for arch in amd64 arm64; do
  mkdir -p "$work/stable/main/binary-$arch"
  apt-ftparchive --arch "$arch" packages pool >"$work/stable/main/binary-$arch/Packages"
  gzip -9nk "$work/stable/main/binary-$arch/Packages"
done
fields=(Origin=Skep Label=Skep Suite=stable Codename=stable Components=main 'Architectures=amd64 arm64')
apt-ftparchive "${fields[@]/#/-oAPT::FTPArchive::Release::}" release "$work/stable" | sign >"$work/InRelease"
cp -R "$work/stable/main" "$work/InRelease" dists/stable
