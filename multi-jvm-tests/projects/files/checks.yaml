- name: files
  about: app
  from: app
  run: touch /srv/$STEP && ls /srv
  right: $WRITTEN
- name: the same files, only to read
  about: backup
  from: backup
  run: touch /backup/files/x 2>/dev/null; ls /backup/files
  right: $WRITTEN
- name: templates in variables
  about: backup
  from: backup
  run: echo "$BACKUP_FILENAME $NOTE"
  right: backup-%Y.{{ .Extension }} [{{if false}}never{{end}}]
- name: its health check begins to fail
  about: search
  from: search
  run: touch /tmp/sick; ls /tmp/noticed
  right: /tmp/noticed
- name: answers although its health check fails
  about: search
  from: backup
  run: timeout 3 wget -qO- http://search/passwd | cut -d':' -f1
  right: root
