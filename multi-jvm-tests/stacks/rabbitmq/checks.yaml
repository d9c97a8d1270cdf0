- name: running nodes
  about: rabbitmq
  run: |
    for host in $M1 $W2; do
      curl -sSm 10 -u admin:example "$host:15672/api/nodes?columns=running" | grep -o true | wc -l
    done
  right: $TASKS $TASKS
- name: messages of a quorum queue, sent to one node and read from another
  about: rabbitmq
  run: |
    api() { curl -fsSm 10 -u admin:example -H 'Content-Type: application/json' -X $1 $2:15672/api/$3 -d "$4"; }
    api PUT $M1 queues/%2F/steps '{"durable": true, "arguments": {"x-queue-type": "quorum"}}'
    api POST $M1 exchanges/%2F/amq.default/publish \
      '{"routing_key": "steps", "payload": "'$STEP'", "payload_encoding": "string", "properties": {}}' >/dev/null
    api POST $W2 queues/%2F/steps/get '{"count": 500, "ackmode": "ack_requeue_true", "encoding": "auto"}' |
      grep -o '"payload":"[a-z]*' | cut -d'"' -f4 | sort -u
  right: $WRITTEN
