# shellcheck shell=sh
# The libraries that the commands of a client need. ClientPackageTest finds one that is missing.
# shellcheck disable=SC2034 # used by the files that include this one
client_libraries='bcpkix-jdk18on bcprov-jdk18on bcutil-jdk18on config docker-java-transport
  docker-java-transport-httpclient5 httpclient5 httpcore5 httpcore5-h2 jackson-annotations
  jackson-core jackson-databind jackson-dataformat-cbor jackson-dataformat-yaml
  jackson-datatype-jsr310 jagged-api jagged-bech32 jagged-framework jagged-x25519 picocli slf4j-api snakeyaml'
