# shellcheck shell=bash
debian rabbitmq-server erlang-{asn1,base,crypto,eldap,inets,mnesia,os-mon,parsetools,public-key} \
  erlang-{runtime-tools,ssl,syntax-tools,tools,xmerl}
account rabbitmq 999 var/lib/rabbitmq var/log/rabbitmq etc/rabbitmq
echo '[rabbitmq_management].' >etc/rabbitmq/enabled_plugins
change 'ENV PATH=/usr/lib/rabbitmq/bin:/usr/bin' 'ENV RABBITMQ_LOGS=-' 'USER rabbitmq' 'CMD ["rabbitmq-server"]'
