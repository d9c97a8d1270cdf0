package io.skep.cli.build;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.cli.tools.ProcessContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Creates a service's {@code docker build} command, for hosts without Compose 2 or later. */
final class DockerBuild {
  /** The option for each build key that Compose 1 and {@code docker stack config} pass on. */
  private static final Map<String, String> OPTIONS =
      Map.of(
          "args", "--build-arg",
          "labels", "--label",
          "target", "--target",
          "network", "--network",
          "cache_from", "--cache-from",
          "extra_hosts", "--add-host",
          "shm_size", "--shm-size",
          "isolation", "--isolation");

  private DockerBuild() {}

  static List<String> command(String docker, String name, JsonNode service) throws IOException {
    List<String> arguments =
        new ArrayList<>(List.of("build", "--tag=" + service.path("image").asText()));
    if (service.hasNonNull("platform")) {
      arguments.add("--platform=" + service.path("platform").asText());
    }
    String context = service.at("/build/context").asText();
    for (Map.Entry<String, JsonNode> entry : service.path("build").properties()) {
      String key = entry.getKey();
      if (key.equals("dockerfile")) {
        String file = entry.getValue().asText();
        arguments.add(
            "--file=" + (Builds.isRemote(context) ? file : Path.of(context).resolve(file)));
      } else if (OPTIONS.containsKey(key)) {
        values(entry.getValue(), key.equals("extra_hosts") ? ":" : "=")
            .forEach(value -> arguments.add(OPTIONS.get(key) + "=" + value));
      } else if (!key.equals("context") && !key.startsWith("x-")) {
        throw new IOException(
            "services.%s.build.%s needs Compose; %s"
                .formatted(name, key, ProcessContext.INSTALL_COMPOSE_HINT));
      }
    }
    arguments.addAll(List.of("--", context));
    return Stream.concat(
            // Compose escapes $ as $$.
            Stream.of(docker), arguments.stream().map(argument -> argument.replace("$$", "$")))
        .toList();
  }

  private static Stream<String> values(JsonNode value, String separator) {
    if (value.isObject()) {
      return value
          .propertyStream()
          .map(
              it ->
                  it.getKey() + (it.getValue().isNull() ? "" : separator + it.getValue().asText()));
    }
    return (value.isArray() ? value.valueStream() : Stream.of(value)).map(JsonNode::asText);
  }
}
