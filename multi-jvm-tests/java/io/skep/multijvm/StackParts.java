package io.skep.multijvm;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.Map;

/** A network, a secret and a config, by their ids, for services like those of a stack. */
record StackParts(String network, String secret, String config) {
  static StackParts create(Api api) throws IOException {
    String payload = "{\"Name\":\"part\",\"Data\":\"eA==\"}";
    String network =
        """
        {"Name":"part","Driver":"overlay","IPAM":{"Config":[{"Subnet":"10.64.0.0/16"}]}}\
        """;
    return new StackParts(
        api.send("POST", "/networks/create", network).ok().path("Id").asText(),
        api.send("POST", "/secrets/create", payload).ok().path("ID").asText(),
        api.send("POST", "/configs/create", payload).ok().path("ID").asText());
  }

  /** Adds all three to a service, and a published port that no other number gets. */
  void addTo(ObjectNode service, int number) {
    service.withArray("/TaskTemplate/Networks").addObject().put("Target", network);
    service
        .withArray("/EndpointSpec/Ports")
        .addObject()
        .put("Protocol", "tcp")
        .put("TargetPort", 80)
        .put("PublishedPort", 20_000 + number);
    Map.of("Secret", secret, "Config", config)
        .forEach(
            (kind, id) ->
                service
                    .withArray("/TaskTemplate/ContainerSpec/" + kind + "s")
                    .addObject()
                    .put(kind + "ID", id)
                    .put(kind + "Name", "part")
                    .putObject("File")
                    .put("Name", "part")
                    .put("UID", "0")
                    .put("GID", "0")
                    .put("Mode", 256));
  }
}
