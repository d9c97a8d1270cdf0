- name: each container answers by its host rule
  about: blog
  run: |
    curl -sSm 2 -H 'Host: blog.example.test' "$M1/?[1-4]" 2>&1 | sort -u | cut -d' ' -f1,2 | uniq -c
  right: 2 blog $RELEASE
- name: replicas form the service that is named after the project
  about: shop
  run: |
    curl -sSm 2 -H 'Host: shop.example.test' "$M1/?[1-4]" 2>&1 | sort -u | cut -d' ' -f1 | uniq -c
  right: 2 shop
- name: the default rule
  about: plain
  run: |
    curl -sSm 2 -H 'Host: plain-proxy' $M1
  right: plain
- name: a request without a rule
  about: traefik
  run: curl -sSm 2 $M1
  right: 404 page not found
