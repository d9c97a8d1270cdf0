# shellcheck shell=bash
# It has the packages of deploy/example/notes/Dockerfile already, as test hosts reach no mirror.
mmdebstrap --quiet --variant=apt --format=tar --include=gunicorn,python3-psycopg2 bookworm |
  tar -x --keep-directory-symlink --exclude='./usr/share/'{doc,man,locale} --exclude='./dev/*'
: >etc/apt/sources.list
change 'CMD ["bash"]'
