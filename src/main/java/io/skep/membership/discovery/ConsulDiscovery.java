package io.skep.membership.discovery;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Stores the managers' addresses in Consul's KV store, using {@code CONSUL_HTTP_TOKEN} if set. */
record ConsulDiscovery(HttpStore store) implements Discovery {
  @Override
  public List<String> find() throws IOException {
    try {
      return Discovery.parseAddresses(
          store.send("GET", "/v1/kv/" + store.key() + "?raw", authorization(), ""));
    } catch (FileNotFoundException unset) {
      return List.of(); // Consul answers 404 for a key that is not set.
    }
  }

  @Override
  public void announce(List<String> managers) throws IOException {
    store.send("PUT", "/v1/kv/" + store.key(), authorization(), String.join(",", managers));
  }

  @Override
  public boolean isWritable() {
    return true;
  }

  private static String authorization() {
    return Optional.ofNullable(System.getenv("CONSUL_HTTP_TOKEN"))
        .map(token -> "Bearer " + token)
        .orElse("");
  }
}
