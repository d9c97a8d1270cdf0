- name: keys in the image's volume, at the name of the link
  about: store
  from: wiki
  anonymous: true
  run: timeout 3 redis-cli -h database set $STEP 1 >/dev/null && redis-cli -h database keys '*' | sort
  right: $WRITTEN
- name: files in a volume without a name
  about: wiki
  from: wiki
  anonymous: true
  run: touch /var/www/images/$STEP && ls /var/www/images
  right: $WRITTEN
