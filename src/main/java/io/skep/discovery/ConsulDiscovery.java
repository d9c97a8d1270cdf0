package io.skep.discovery;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** A key of Consul's KV store. The token is that in {@code CONSUL_HTTP_TOKEN}. */
record ConsulDiscovery(HttpStore store) implements Discovery {
  @Override
  public List<String> find() throws IOException {
    return Discovery.addresses(
        store.send("GET", "/v1/kv/" + store.key() + "?raw", authorization(), ""));
  }

  @Override
  public void announce(List<String> managers) throws IOException {
    store.send("PUT", "/v1/kv/" + store.key(), authorization(), String.join(",", managers));
  }

  private static String authorization() {
    return Optional.ofNullable(System.getenv("CONSUL_HTTP_TOKEN"))
        .map(token -> "Bearer " + token)
        .orElse("");
  }
}
