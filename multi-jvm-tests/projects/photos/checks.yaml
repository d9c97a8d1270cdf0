- name: rows, at the name of the container
  about: database
  from: worker
  run: |
    PGCONNECT_TIMEOUT=3 psql -qAt -c 'set client_min_messages = error; create table if not exists steps (name text)' \
      -c "insert into steps values ('$STEP')" -c 'select distinct name from steps order by 1'
  right: $WRITTEN
- name: uploads
  about: worker
  from: worker
  run: echo $STEP >/srv/library/$STEP && ls /srv/library
  right: $WRITTEN
- name: the directories beside the file
  about: worker
  from: host
  run: ls library postgres/PG_VERSION
  right: "postgres/PG_VERSION library: $WRITTEN"
- name: an upload at the published port
  about: server
  run: curl -sSm 2 $M1:2283/$STEP
  right: $STEP
- name: the client's address
  about: server
  run: curl -sSm 2 $M1:2283/client
  right: $CLIENT
- name: a value of the env_file
  about: server
  from: server
  run: echo "$DB_PASSWORD ${RELEASE}"
  right: an example $RELEASE
