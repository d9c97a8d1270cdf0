package io.skep.membership.discovery;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.model.json.PlainJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Stores the managers' addresses under a key of etcd, through the JSON gateway of its v3 API.
 * Authenticates if {@code ETCDCTL_USER} is set to {@code NAME:PASSWORD}.
 */
record EtcdDiscovery(HttpStore store) implements Discovery {
  @Override
  public List<String> find() throws IOException {
    byte[] value = call("kv/range", token(), key()).at("/kvs/0/value").binaryValue();
    return value == null
        ? List.of()
        : Discovery.parseAddresses(new String(value, StandardCharsets.UTF_8));
  }

  /** Writes only if the addresses have changed, because etcd keeps every revision. */
  @Override
  public void announce(List<String> managers) throws IOException {
    if (!find().equals(managers)) {
      call(
          "kv/put",
          token(),
          key().put("value", String.join(",", managers).getBytes(StandardCharsets.UTF_8)));
    }
  }

  @Override
  public boolean isWritable() {
    return true;
  }

  private ObjectNode key() {
    return PlainJson.MAPPER
        .createObjectNode()
        .put("key", store.key().getBytes(StandardCharsets.UTF_8));
  }

  private String token() throws IOException {
    String[] user = System.getenv().getOrDefault("ETCDCTL_USER", "").split(":", 2);
    return user.length < 2
        ? ""
        : call(
                "auth/authenticate",
                "",
                PlainJson.MAPPER.createObjectNode().put("name", user[0]).put("password", user[1]))
            .path("token")
            .asText();
  }

  private JsonNode call(String method, String token, ObjectNode body) throws IOException {
    return PlainJson.MAPPER.readTree(store.send("POST", "/v3/" + method, token, body.toString()));
  }
}
