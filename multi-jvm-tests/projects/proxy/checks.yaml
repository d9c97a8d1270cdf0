- name: each container answers by its host rule
  about: blog
  run: |
    curl -sSm 2 -H 'Host: blog.example.test' "$M1/?[1-4]" 2>&1 | sort -u | cut -d' ' -f1,2 | uniq -c
  right: 2 blog $RELEASE
- name: a request without a rule
  about: traefik
  run: curl -sSm 2 $M1
  right: 404 page not found
