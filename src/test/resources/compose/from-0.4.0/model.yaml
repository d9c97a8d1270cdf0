# A Compose model in which every service is converted differently since Skep 0.4.0.
# specs.json has the services that 0.4.0 made of it, for the stack "s".
readAs: compose
configs: {start: YQ==}
compose:
  services:
    bound: {image: 'web:1', restart: always, volumes: [{type: bind, source: /srv/a, target: /a}]}
    named: {image: 'web:1', restart: always, container_name: other}
    ranged: {image: 'web:1', restart: always, ports: [{target: 80, published: 6005-6007}]}
    reserving: {image: 'web:1', restart: always, mem_reservation: '8388608'}
    scripted: {image: 'web:1', restart: always, configs: [{source: start}]}
    temporary: {image: 'web:1', restart: always, tmpfs: ['/a:uid=1000']}
  configs:
    start: {file: /srv/start, x-skep-executable: true}
