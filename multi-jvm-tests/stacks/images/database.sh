# shellcheck shell=bash
# PostgreSQL as Compose files expect it: it starts as root, and its data directory is a VOLUME.
major=$(apt-cache depends postgresql | sed -n 's/.*Depends: postgresql-//p')
debian "postgresql-$major" "postgresql-client-$major" tzdata
rm -rf usr/lib/postgresql/*/lib/{bitcode,llvmjit*}
account postgres 999 var/lib/postgresql var/lib/postgresql/data run/postgresql
entrypoint
change "ENV PATH=/usr/lib/postgresql/$major/bin:/usr/local/bin:/usr/bin" 'ENV PGDATA=/var/lib/postgresql/data' \
  'VOLUME /var/lib/postgresql/data' 'CMD ["postgres"]' 'EXPOSE 5432'
