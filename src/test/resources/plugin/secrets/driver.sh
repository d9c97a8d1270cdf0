#!/bin/sh
# Answers one request to a secret provider. The name of the secret chooses the answer, and no two
# values are alike.
read -r _ route _
length=0
while read -r name value && [ -n "$value" ]; do
  [ "$name" != Content-Length: ] || length=${value%?}
done
body=$(head -c "$length")
value() { printf '"Value":"%s"' "$(printf '%s' "$1" | base64 | tr -d '\n')"; }

fresh=hush-$(cat /proc/sys/kernel/random/uuid)
case $route:$(printf '%s' "$body" | sed -n 's/.*"SecretName":"\([^"]*\)".*/\1/p') in
/Plugin.Activate:*) answer='{"Implements":["secretprovider"]}' ;;
*:*request) answer="{$(value "$body")}" ;;
*:*once) answer="{$(value "$fresh"),\"DoNotReuse\":true}" ;;
*:*template) answer="{$(value 'for {{.Service.Name}}')}" ;;
*:*broken) answer="{$(value "{{$fresh}}")}" ;;
*:*denied) answer='{"Err":"the vault is sealed"}' ;;
*:*empty) answer='{}' ;;
*:*hangs) exec sleep 600 ;;
*) answer="{$(value "$fresh")}" ;;
esac
printf 'HTTP/1.0 200 OK\r\nContent-Length: %s\r\n\r\n%s' "${#answer}" "$answer"
