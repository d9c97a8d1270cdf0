package io.skep.agent.docker;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.agent.engine.ContainerRequest;
import io.skep.model.OneOffNames;
import io.skep.model.spec.PortConfig;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.container.Healthcheck;
import io.skep.model.spec.container.ImageName;
import io.skep.model.spec.node.DiscreteResource;
import io.skep.model.spec.node.GenericResource;
import io.skep.model.spec.node.NamedResource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds the body of {@code POST /containers/create}, omitting fields that the spec omits. */
final class ContainerJson {
  private static final long NANOS_PER_SECOND = 1_000_000_000;

  private final ContainerRequest request;
  private final EngineApiVersion version;
  private final ObjectNode body = EngineApi.JSON.createObjectNode();

  private ContainerJson(ContainerRequest request, EngineApiVersion version) {
    this.request = request;
    this.version = version;
  }

  /** Returns the body without its network settings. */
  static ObjectNode of(ContainerRequest request, EngineApiVersion version) {
    ContainerJson json = new ContainerJson(request, version);
    json.addProcessSettings(request.spec());
    json.addContainerSettings(request.spec());
    json.body.set("HostConfig", HostConfigJson.of(request));
    OptionsJson.addTo(json.body, request); // options that users set through labels
    if (request.labels().containsKey(OneOffNames.LABEL)) {
      json.addOneOffSettings();
    }
    return json.body;
  }

  /**
   * Sets up a {@code skep run} container: stdin closes when the client's does, and the console gets
   * the client's size, which engines before API 1.42 ignore.
   */
  private void addOneOffSettings() {
    body.put("StdinOnce", request.spec().openStdin());
    String size = request.labels().getOrDefault(OneOffNames.CONSOLE_LABEL, "");
    if (size.matches("\\d{1,5}x\\d{1,5}")) {
      ArrayNode console = body.withArray("/HostConfig/ConsoleSize");
      Stream.of(size.split("x")).map(Integer::valueOf).forEach(console::add);
    }
  }

  private void addProcessSettings(ContainerSpec spec) {
    String image = spec.image();
    putString("Image", image == null ? null : ImageName.familiar(image));
    putList("Entrypoint", spec.command());
    putList("Cmd", spec.args());
    putList("Env", environment(spec));
    putString("WorkingDir", spec.dir());
    putString("User", spec.user());
    putString("StopSignal", spec.stopSignal());
    Long grace = spec.stopGracePeriod();
    if (grace != null) {
      // Applies when the engine itself shuts down; the default is 10 s.
      body.put("StopTimeout", Math.min(Math.ceilDiv(grace, NANOS_PER_SECOND), Integer.MAX_VALUE));
    }
    body.put("Tty", spec.tty());
    body.put("OpenStdin", spec.openStdin());
  }

  private void addContainerSettings(ContainerSpec spec) {
    putString("Hostname", spec.hostname());
    ObjectNode labels = body.putObject("Labels");
    request.labels().forEach(labels::put);
    ObjectNode exposed = body.putObject("ExposedPorts");
    for (PortConfig port : request.hostPorts()) {
      exposed.putObject(HostConfigJson.portKey(port));
    }
    Healthcheck health = spec.healthcheck();
    if (health != null) {
      ObjectNode json = EngineApi.JSON.valueToTree(health);
      if (!version.isAtLeast(EngineApiVersion.START_INTERVAL)) {
        json.remove("StartInterval");
      }
      body.set("Healthcheck", json);
    }
  }

  private List<String> environment(ContainerSpec spec) {
    List<String> specEnv = spec.env();
    List<String> all = new ArrayList<>(specEnv == null ? List.of() : specEnv);
    Map<String, String> byKind = new TreeMap<>();
    for (GenericResource resource : request.genericResources()) {
      NamedResource named = resource.namedResourceSpec();
      DiscreteResource counted = resource.discreteResourceSpec();
      if (named != null) {
        byKind.merge(envSuffix(named.kind()), String.valueOf(named.value()), (a, b) -> a + "," + b);
      } else if (counted != null) {
        byKind.put(envSuffix(counted.kind()), Long.toString(counted.value()));
      }
    }
    byKind.forEach((kind, value) -> all.add("DOCKER_RESOURCE_" + kind + "=" + value));
    return all;
  }

  private static String envSuffix(@Nullable String kind) {
    return String.valueOf(kind).toUpperCase(Locale.ROOT);
  }

  private void putString(String key, @Nullable String value) {
    if (value != null && !value.isEmpty()) {
      body.put(key, value);
    }
  }

  private void putList(String key, @Nullable List<String> values) {
    if (values != null && !values.isEmpty()) {
      ArrayNode array = body.putArray(key);
      values.forEach(array::add);
    }
  }
}
