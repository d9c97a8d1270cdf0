package io.skep.cli.migration;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.client.Paths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Plans the copy of another swarm. Objects whose names exist are kept as they are. */
final class SwarmImport {
  private static final Pattern NODE_ID =
      Pattern.compile("(?i)\\s*node\\.id\\s*([=!]=)\\s*(\\w+)\\s*");

  /**
   * A row of the plan.
   *
   * @param action create, label, keep, skip, wait or missing
   */
  record Step(String action, String kind, String name, String note, Runnable work) {
    Step(String action, String kind, String name, String note) {
      this(action, kind, name, note, () -> {});
    }
  }

  private final SwarmObjects source;
  private final SwarmObjects present;
  private final ApiClient target;
  private final @Nullable Path secrets;
  private final Set<String> named;

  /**
   * Reads the target.
   *
   * @param secrets a folder with the content of secrets
   * @param named the services to copy; empty for all that can run twice without harm
   */
  SwarmImport(SwarmObjects source, ApiClient target, @Nullable Path secrets, Set<String> named) {
    this.source = source;
    this.target = target;
    this.present = SwarmObjects.read(target);
    this.secrets = secrets;
    this.named = named;
  }

  /** Returns the steps, each after those that it needs. */
  List<Step> plan() {
    for (String name : named) {
      if (!source.services().containsKey(name)) {
        throw new CommandFailed(
            "--service: " + name + " (expected: one of " + source.services().keySet() + ")");
      }
    }
    return Stream.of(
            source.nodes().stream().map(this::node),
            each("network", SwarmObjects::networks, this::network),
            each("secret", SwarmObjects::secrets, this::secret),
            each(
                "config",
                SwarmObjects::configs,
                (name, config) -> create("config", name, () -> config.path("Spec"))),
            each("service", SwarmObjects::services, this::service))
        .flatMap(steps -> steps)
        .toList();
  }

  private Stream<Step> each(
      String kind,
      Function<SwarmObjects, SortedMap<String, JsonNode>> objects,
      BiFunction<String, JsonNode, Step> copy) {
    return objects.apply(source).entrySet().stream()
        .map(
            each ->
                objects.apply(present).containsKey(each.getKey())
                    ? new Step("keep", kind, each.getKey(), "is there already")
                    : copy.apply(each.getKey(), each.getValue()));
  }

  private Step create(String kind, String name, Supplier<JsonNode> spec) {
    return new Step(
        "create", kind, name, "", () -> target.post("/" + kind + "s/create", spec.get()));
  }

  private static String hostname(JsonNode node) {
    return node.at("/Description/Hostname").asText();
  }

  private Step node(JsonNode old) {
    String name = hostname(old);
    List<JsonNode> found =
        present.nodes().stream()
            .filter(
                node ->
                    hostname(node).equals(name)
                        && !node.at("/Status/State").asText().equals("down"))
            .toList();
    if (found.size() != 1) {
      return new Step(
          "wait",
          "node",
          name,
          found.isEmpty() ? "has not joined yet" : "several nodes have this name");
    }
    JsonNode node = found.getFirst();
    Function<JsonNode, ObjectNode> labelled =
        now -> {
          ObjectNode spec = now.path("Spec").deepCopy();
          old.at("/Spec/Labels")
              .forEachEntry(
                  (key, value) -> spec.withObjectProperty("Labels").putIfAbsent(key, value));
          return spec;
        };
    if (labelled.apply(node).equals(node.path("Spec"))) {
      return new Step("keep", "node", name, "has all labels");
    }
    String path = "/nodes/" + node.path("ID").asText();
    return new Step(
        "label",
        "node",
        name,
        old.at("/Spec/Labels").toString(),
        () -> {
          JsonNode now = target.get(path);
          target.post(path + "/update?version=" + now.at("/Version/Index"), labelled.apply(now));
        });
  }

  private Step network(String name, JsonNode network) {
    if (network.path("Ingress").asBoolean()) {
      return new Step("skip", "network", name, "Skep has its own ingress network");
    }
    ObjectNode spec =
        network
            .<ObjectNode>deepCopy()
            .retain(
                "Name",
                "Driver",
                "Scope",
                "EnableIPv6",
                "IPAM",
                "Internal",
                "Attachable",
                "ConfigFrom",
                "Options",
                "Labels");
    spec.withObjectProperty("Options").remove(SwarmObjects.VXLAN_IDS);
    spec.remove(
        spec.at("/ConfigFrom/Network").asText().isEmpty()
            ? List.of("ConfigFrom")
            : List.of("IPAM", "Options"));
    if (present.networks().values().stream()
        .anyMatch(
            other ->
                !Collections.disjoint(other.findValues("Subnet"), spec.findValues("Subnet")))) {
      spec.remove("IPAM");
      return new Step(
          "create",
          "network",
          name,
          "with another subnet, as its own is in use",
          () -> target.post("/networks/create", spec));
    }
    return create("network", name, () -> spec);
  }

  private Optional<Path> content(String secret) {
    return Optional.ofNullable(secrets)
        .filter(folder -> !secret.contains("/"))
        .map(folder -> folder.resolve(secret))
        .filter(Files::isRegularFile);
  }

  private Step secret(String name, JsonNode secret) {
    Optional<Path> file = content(name);
    if (file.isEmpty()) {
      return new Step(
          "missing",
          "secret",
          name,
          "put its content into DIR/" + name + " and give --secrets DIR");
    }
    return create(
        "secret",
        name,
        () -> {
          try {
            return secret
                .path("Spec")
                .<ObjectNode>deepCopy()
                .put("Data", Files.readAllBytes(file.get()));
          } catch (IOException e) {
            throw new CommandFailed(e.toString());
          }
        });
  }

  private Step service(String name, JsonNode service) {
    JsonNode container = service.at("/Spec/TaskTemplate/ContainerSpec");
    if (!named.contains(name)) {
      if (!named.isEmpty()) {
        return new Step("skip", "service", name, "is not named");
      }
      if (service.at("/Spec/Mode").has("ReplicatedJob")
          || service.at("/Spec/Mode").has("GlobalJob")) {
        return new Step("skip", "service", name, "the job would run again: copy it with --service");
      }
      if (container
          .path("Mounts")
          .valueStream()
          .anyMatch(mount -> mount.has("Source") && !mount.path("ReadOnly").asBoolean())) {
        return new Step(
            "skip",
            "service",
            name,
            "writes to a volume or bind mount: copy it with --service when its host has moved");
      }
    }
    List<String> lacking =
        container.path("Secrets").findValuesAsText("SecretName").stream()
            .filter(secret -> !present.secrets().containsKey(secret) && content(secret).isEmpty())
            .toList();
    return lacking.isEmpty()
        ? create("service", name, () -> translated(service))
        : new Step("wait", "service", name, "needs secret " + String.join(", ", lacking));
  }

  /** Replaces the ids of the old swarm, and keeps the ports that it has chosen. */
  private JsonNode translated(JsonNode service) {
    ObjectNode spec = service.path("Spec").deepCopy();
    JsonNode networks = SwarmObjects.attachments(spec);
    networks.forEach(each -> ((ObjectNode) each).put("Target", source.networkName(each)));
    spec.remove("Networks");
    spec.withObjectProperty("TaskTemplate").set("Networks", networks);
    for (String kind : List.of("Secret", "Config")) {
      for (JsonNode each : spec.at("/TaskTemplate/ContainerSpec/" + kind + "s")) {
        String path =
            "/"
                + kind.toLowerCase(Locale.ROOT)
                + "s/"
                + Paths.part(each.path(kind + "Name").asText());
        ((ObjectNode) each).set(kind + "ID", target.get(path).path("ID"));
      }
    }
    if (spec.at("/TaskTemplate/Placement/Constraints") instanceof ArrayNode constraints) {
      for (int i = 0; i < constraints.size(); i++) {
        constraints.set(i, byHostname(constraints.path(i).asText()));
      }
    }
    if (!service.at("/Endpoint/Ports").isEmpty()) {
      spec.withObjectProperty("EndpointSpec").set("Ports", service.at("/Endpoint/Ports"));
    }
    return spec;
  }

  private String byHostname(String constraint) {
    Matcher byId = NODE_ID.matcher(constraint);
    return source.nodes().stream()
        .filter(node -> byId.matches() && node.path("ID").asText().equals(byId.group(2)))
        .map(node -> "node.hostname" + byId.group(1) + hostname(node))
        .findFirst()
        .orElse(constraint);
  }
}
