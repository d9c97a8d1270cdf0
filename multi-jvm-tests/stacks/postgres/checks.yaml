- name: rows
  about: db
  from: client
  local: true
  run: |
    psql -qAth tasks.db -c 'set client_min_messages = error; create table if not exists steps (name text)' \
      -c "insert into steps values ('$STEP')" -c 'select distinct name from steps order by 1'
  right: $WRITTEN
- name: rows
  about: ledger
  from: client
  run: |
    psql -qAth ledger -c 'set client_min_messages = error; create table if not exists steps (name text)' \
      -c "insert into steps values ('$STEP')" -c 'select distinct name from steps order by 1'
  right: $WRITTEN
- name: a row through the virtual IP
  about: db
  from: client
  balanced: true
  run: psql -qAth db -c "select distinct name from steps where name = '$STEP'"
  right: $STEP
