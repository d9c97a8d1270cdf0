- name: each task answers by its host rule
  about: blog
  run: |
    curl -sSm 2 -H 'Host: blog.example.test' "$M1/[1-6]" 2>&1 | sort -u | cut -d' ' -f1,2 | uniq -c
  right: $TASKS blog $RELEASE
- name: each task answers by its path rule
  about: shop
  run: curl -sSm 2 "$M1/shop/[1-4]" 2>&1 | sort -u | cut -d' ' -f1,2 | uniq -c
  right: $TASKS shop $RELEASE
- name: the client's address
  about: blog
  run: |
    curl -sSm 2 -H 'Host: blog.example.test' $M1/client
  right: $CLIENT
- name: a request without a rule
  about: traefik
  run: curl -sSm 2 $M1
  right: 404 page not found
- name: the routing mesh of each node
  about: traefik
  balanced: true
  run: curl -sSm 2 "{$M1,$W1,$W2}:8000/shop" | cut -d' ' -f1
  right: shop shop shop
