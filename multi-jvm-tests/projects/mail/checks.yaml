- name: answers at its fixed address
  about: policy
  from: smtp
  run: timeout 3 wget -qO- http://10.55.1.254/passwd | cut -c-4
  right: root
- name: answers at its alias
  about: smtp
  from: filter
  run: timeout 3 wget -qO- http://postfix:25/passwd | cut -c-4
  right: root
- name: its full name
  about: smtp
  from: smtp
  run: hostname -f
  right: mx.example.test
