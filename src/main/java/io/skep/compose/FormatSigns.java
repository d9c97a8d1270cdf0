package io.skep.compose;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.model.spec.AnonymousVolumes;
import io.skep.model.spec.DataHosts;
import io.skep.model.spec.DataPolicy;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Detects whether a file was written for Compose or for Swarm, from its normalized JSON. */
public final class FormatSigns {
  /**
   * The key in which a client reports which tools accept the files: {@code stack}, {@code compose}
   * or {@code both}. Without it, the answer is inferred from the model's keys.
   */
  public static final String TAKEN_BY = "x-skep-taken-by";

  private static final Pattern SWARM_TEMPLATE =
      Pattern.compile("\\{\\{-?\\s*(index\\s+)?\\.(Service|Node|Task)\\.");

  private static final Set<String> STACK_KEYS =
      Set.of(
          """
      build cap_add cap_drop cgroup_parent cgroupns_mode command configs container_name
      credential_spec depends_on deploy devices dns dns_search domainname entrypoint env_file
      environment expose external_links extra_hosts healthcheck hostname image init ipc isolation
      labels links logging mac_address network_mode networks oom_score_adj pid ports privileged
      read_only restart secrets security_opt shm_size stdin_open stop_grace_period stop_signal
      sysctls tmpfs tty ulimits user userns_mode volumes working_dir
      """
              .split("\\s+"));

  private FormatSigns() {}

  /**
   * Returns the path of a key that shows that the file is for Swarm. A key that Compose ignores or
   * refuses is proof. A key that both honour but that is rare in Compose files counts unless there
   * is also a Compose-only key. {@code deploy.resources} is common in both.
   */
  public static Optional<String> ofSwarm(JsonNode model) {
    return proofOfSwarm(model)
        .or(
            () ->
                first(model, "services", FormatSigns::usualInSwarm)
                    .filter(_ -> ofCompose(model).isEmpty()));
  }

  private static Optional<String> proofOfSwarm(JsonNode model) {
    return first(model, "services", FormatSigns::swarmKey)
        .or(() -> first(model, "networks", FormatSigns::overlay))
        .or(() -> first(model, "secrets", FormatSigns::storedInSwarm))
        .or(() -> first(model, "configs", FormatSigns::storedInSwarm))
        .or(() -> first(model, "volumes", volume -> among(volume, "x-cluster-spec")));
  }

  /** Returns the path of a key that only Compose honours. */
  public static Optional<String> ofCompose(JsonNode model) {
    return first(model, "services", FormatSigns::composeKey);
  }

  /** Returns a key under a service's {@code deploy} that Compose ignores. */
  private static Optional<String> swarmKey(JsonNode service) {
    JsonNode deploy = service.path("deploy");
    return among(deploy, "placement", "update_config", "rollback_config", "endpoint_mode")
        .or(
            () ->
                among(deploy, "labels")
                    .filter(
                        _ ->
                            !areAboutData(
                                deploy
                                    .path("labels")
                                    .propertyStream()
                                    .map(Map.Entry::getKey)
                                    .toList())))
        .or(
            () ->
                among(deploy, "mode")
                    .filter(_ -> !deploy.path("mode").asText().equals("replicated")))
        .map("deploy."::concat);
  }

  /** Whether all are data labels that Skep itself suggests, which must not change the format. */
  static boolean areAboutData(Collection<String> labels) {
    return !labels.isEmpty()
        && Set.of(DataHosts.LABEL, DataPolicy.LABEL, DataPolicy.SHARE_LABEL, AnonymousVolumes.LABEL)
            .containsAll(labels);
  }

  /** Whether the text has a Swarm template that refers to the service, node or task. */
  static boolean hasSwarmTemplate(String text) {
    return SWARM_TEMPLATE.matcher(text).find();
  }

  /** Whether Compose refuses the files. */
  static boolean needsStack(JsonNode model) {
    return model.path(TAKEN_BY).asText().equals("stack");
  }

  /** Whether {@code docker stack deploy} refuses the files. */
  static boolean needsCompose(JsonNode model) {
    if (model.has(TAKEN_BY)) {
      return model.path(TAKEN_BY).asText().equals("compose");
    }
    return hasKeysBeyondStacks(model) || hasConditions(model);
  }

  /**
   * Whether the file is written for Swarm, and its only Compose feature is conditions in {@code
   * depends_on}, which Skep honours in stack files too.
   */
  static boolean isOrderedStack(JsonNode model) {
    return hasConditions(model)
        && !hasKeysBeyondStacks(model)
        && ofCompose(model).isEmpty()
        && proofOfSwarm(model).isPresent();
  }

  private static boolean hasKeysBeyondStacks(JsonNode model) {
    return Stream.of("secrets", "configs")
            .flatMap(kind -> model.path(kind).valueStream())
            .anyMatch(payload -> payload.has("content") || payload.has("environment"))
        || model
            .path("services")
            .valueStream()
            .flatMap(JsonNode::propertyStream)
            .map(Map.Entry::getKey)
            .anyMatch(key -> !STACK_KEYS.contains(key) && !key.startsWith("x-"));
  }

  private static boolean hasConditions(JsonNode model) {
    return model
        .path("services")
        .valueStream()
        .flatMap(service -> service.path("depends_on").findValuesAsText("condition").stream())
        .anyMatch(condition -> !condition.equals("service_started"));
  }

  private static Optional<String> usualInSwarm(JsonNode service) {
    return among(service.path("deploy"), "replicas", "restart_policy", "mode")
        .map("deploy."::concat)
        .or(
            () ->
                Stream.of("hostname", "environment", "volumes")
                    .filter(key -> hasSwarmTemplate(service.path(key).toString()))
                    .findFirst()
                    .map(key -> key + " with a template"));
  }

  private static Optional<String> composeKey(JsonNode service) {
    return among(
        service,
        "restart",
        "container_name",
        "network_mode",
        "privileged",
        "links",
        "pid",
        "ipc",
        "security_opt",
        "tmpfs");
  }

  private static Optional<String> overlay(JsonNode network) {
    return Optional.of("driver: overlay")
        .filter(_ -> network.path("driver").asText().equals("overlay"));
  }

  private static Optional<String> storedInSwarm(JsonNode payload) {
    return among(payload, "external", "driver", "template_driver");
  }

  private static Optional<String> among(JsonNode object, String... keys) {
    return Stream.of(keys).filter(key -> says(object.path(key))).findFirst();
  }

  /** Whether a value has content. Docker's tools add empty sections, such as placement. */
  private static boolean says(JsonNode value) {
    return value.isContainerNode()
        ? value.valueStream().anyMatch(FormatSigns::says)
        : !value.isNull() && !value.asText().matches("|false");
  }

  private static Optional<String> first(
      JsonNode model, String section, Function<JsonNode, Optional<String>> sign) {
    return model
        .path(section)
        .propertyStream()
        .sorted(Map.Entry.comparingByKey())
        .flatMap(
            each ->
                sign.apply(each.getValue()).stream()
                    .map(key -> section + "." + each.getKey() + "." + key))
        .findFirst();
  }
}
