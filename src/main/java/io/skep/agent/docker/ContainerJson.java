package io.skep.agent.docker;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.agent.engine.ContainerRequest;
import io.skep.model.OneOff;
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
    json.process(request.spec());
    json.surroundings(request.spec());
    json.body.set("HostConfig", HostConfigJson.of(request));
    OptionsJson.addTo(json.body, request);
    if (request.labels().containsKey(OneOff.LABEL)) {
      json.oneOff();
    }
    return json.body;
  }

  /**
   * Sets up a {@code skep run} container: stdin closes when the client's does, and the console gets
   * the client's size, which engines before API 1.42 ignore.
   */
  private void oneOff() {
    body.put("StdinOnce", request.spec().openStdin());
    String size = request.labels().getOrDefault(OneOff.CONSOLE, "");
    if (size.matches("\\d{1,5}x\\d{1,5}")) {
      ArrayNode console = body.withArray("/HostConfig/ConsoleSize");
      Stream.of(size.split("x")).map(Integer::valueOf).forEach(console::add);
    }
  }

  private void process(ContainerSpec spec) {
    String image = spec.image();
    text("Image", image == null ? null : ImageName.familiar(image));
    list("Entrypoint", spec.command());
    list("Cmd", spec.args());
    list("Env", environment(spec));
    text("WorkingDir", spec.dir());
    text("User", spec.user());
    text("StopSignal", spec.stopSignal());
    Long grace = spec.stopGracePeriod();
    if (grace != null) {
      // Applies when the engine itself shuts down; the default is 10 s.
      body.put("StopTimeout", Math.min(Math.ceilDiv(grace, NANOS_PER_SECOND), Integer.MAX_VALUE));
    }
    body.put("Tty", spec.tty());
    body.put("OpenStdin", spec.openStdin());
  }

  private void surroundings(ContainerSpec spec) {
    text("Hostname", spec.hostname());
    ObjectNode labels = body.putObject("Labels");
    request.labels().forEach(labels::put);
    ObjectNode exposed = body.putObject("ExposedPorts");
    for (PortConfig port : request.hostPorts()) {
      exposed.putObject(HostConfigJson.target(port));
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
    List<String> own = spec.env();
    List<String> all = new ArrayList<>(own == null ? List.of() : own);
    Map<String, String> byKind = new TreeMap<>();
    for (GenericResource resource : request.generic()) {
      NamedResource named = resource.namedResourceSpec();
      DiscreteResource counted = resource.discreteResourceSpec();
      if (named != null) {
        byKind.merge(kind(named.kind()), String.valueOf(named.value()), (a, b) -> a + "," + b);
      } else if (counted != null) {
        byKind.put(kind(counted.kind()), Long.toString(counted.value()));
      }
    }
    byKind.forEach((kind, value) -> all.add("DOCKER_RESOURCE_" + kind + "=" + value));
    return all;
  }

  private static String kind(@Nullable String kind) {
    return String.valueOf(kind).toUpperCase(Locale.ROOT);
  }

  private void text(String key, @Nullable String value) {
    if (value != null && !value.isEmpty()) {
      body.put(key, value);
    }
  }

  private void list(String key, @Nullable List<String> values) {
    if (values != null && !values.isEmpty()) {
      ArrayNode array = body.putArray(key);
      values.forEach(array::add);
    }
  }
}
