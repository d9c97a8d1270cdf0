- name: rows
  about: postgres
  from: scheduler
  run: |
    PGCONNECT_TIMEOUT=3 psql -qAt -c "insert into steps values ('$STEP')" -c 'select distinct name from steps order by 1'
  right: $WRITTEN
- name: the schema at its start
  about: scheduler
  from: scheduler
  run: cat /tmp/schema
  right: $RELEASE
- name: has run
  about: seed
  from: host
  run: find runs -name 'seed.*' | grep -q . && echo yes
  right: "yes"
- name: runs since the step before
  about: seed
  from: host
  run: mkdir -p runs/$STEP; mv runs/seed.* runs/$STEP 2>/dev/null; ls runs/$STEP | grep -c seed
- name: runs since the step before
  about: migrate
  from: host
  run: mv runs/migrate.* runs/$STEP 2>/dev/null; ls runs/$STEP | grep -c migrate
- name: runs without its profile
  about: debug
  from: host
  run: ls runs | grep -c debug
  right: "0"
