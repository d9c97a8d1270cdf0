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
public final class FormatDetection {
  /**
   * The key in which a client reports which tools accept the files: {@code stack}, {@code compose}
   * or {@code both}. Without it, the answer is inferred from the model's keys.
   */
  public static final String ACCEPTED_BY = "x-skep-taken-by";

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

  private FormatDetection() {}

  /**
   * Returns the path of a key that shows that the file is for Swarm. A key that Compose ignores or
   * refuses is proof. A key that both honour but that is rare in Compose files counts unless there
   * is also a Compose-only key. {@code deploy.resources} is common in both.
   */
  public static Optional<String> swarmEvidence(JsonNode model) {
    return proofOfSwarm(model)
        .or(
            () ->
                findInSection(model, "services", FormatDetection::typicalSwarmKey)
                    .filter(_ -> composeEvidence(model).isEmpty()));
  }

  private static Optional<String> proofOfSwarm(JsonNode model) {
    return findInSection(model, "services", FormatDetection::swarmKey)
        .or(() -> findInSection(model, "networks", FormatDetection::overlayKey))
        .or(() -> findInSection(model, "secrets", FormatDetection::swarmObjectKey))
        .or(() -> findInSection(model, "configs", FormatDetection::swarmObjectKey))
        .or(() -> findInSection(model, "volumes", volume -> firstSetKey(volume, "x-cluster-spec")));
  }

  /** Returns the path of a key that only Compose honours. */
  public static Optional<String> composeEvidence(JsonNode model) {
    return findInSection(model, "services", FormatDetection::composeKey);
  }

  /** Returns a key under a service's {@code deploy} that Compose ignores. */
  private static Optional<String> swarmKey(JsonNode service) {
    JsonNode deploy = service.path("deploy");
    return firstSetKey(deploy, "placement", "update_config", "rollback_config", "endpoint_mode")
        .or(
            () ->
                firstSetKey(deploy, "labels")
                    .filter(
                        _ ->
                            !areDataLabels(
                                deploy
                                    .path("labels")
                                    .propertyStream()
                                    .map(Map.Entry::getKey)
                                    .toList())))
        .or(
            () ->
                firstSetKey(deploy, "mode")
                    .filter(_ -> !deploy.path("mode").asText().equals("replicated")))
        .map("deploy."::concat);
  }

  /** Whether all are labels for volume data, which Skep suggests, so they prove no format. */
  static boolean areDataLabels(Collection<String> labels) {
    return !labels.isEmpty()
        && Set.of(DataHosts.LABEL, DataPolicy.LABEL, DataPolicy.SHARE_LABEL, AnonymousVolumes.LABEL)
            .containsAll(labels);
  }

  static boolean hasSwarmTemplate(String text) {
    return SWARM_TEMPLATE.matcher(text).find();
  }

  /** Whether Compose refuses the files. */
  static boolean needsStack(JsonNode model) {
    return model.path(ACCEPTED_BY).asText().equals("stack");
  }

  /** Whether {@code docker stack deploy} refuses the files. */
  static boolean needsCompose(JsonNode model) {
    if (model.has(ACCEPTED_BY)) {
      return model.path(ACCEPTED_BY).asText().equals("compose");
    }
    return hasNonStackKeys(model) || hasConditions(model);
  }

  /** Whether it is for Swarm except for {@code depends_on} conditions, which Skep allows there. */
  static boolean isStackWithDependsOn(JsonNode model) {
    return hasConditions(model)
        && !hasNonStackKeys(model)
        && composeEvidence(model).isEmpty()
        && proofOfSwarm(model).isPresent();
  }

  private static boolean hasNonStackKeys(JsonNode model) {
    return Stream.of("secrets", "configs")
            .flatMap(kind -> model.path(kind).valueStream())
            .anyMatch(
                secretOrConfig ->
                    secretOrConfig.has("content") || secretOrConfig.has("environment"))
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

  private static Optional<String> typicalSwarmKey(JsonNode service) {
    return firstSetKey(service.path("deploy"), "replicas", "restart_policy", "mode")
        .map("deploy."::concat)
        .or(
            () ->
                Stream.of("hostname", "environment", "volumes")
                    .filter(key -> hasSwarmTemplate(service.path(key).toString()))
                    .findFirst()
                    .map(key -> key + " with a template"));
  }

  private static Optional<String> composeKey(JsonNode service) {
    return firstSetKey(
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

  private static Optional<String> overlayKey(JsonNode network) {
    return Optional.of("driver: overlay")
        .filter(_ -> network.path("driver").asText().equals("overlay"));
  }

  private static Optional<String> swarmObjectKey(JsonNode secretOrConfig) {
    return firstSetKey(secretOrConfig, "external", "driver", "template_driver");
  }

  private static Optional<String> firstSetKey(JsonNode object, String... keys) {
    return Stream.of(keys).filter(key -> hasContent(object.path(key))).findFirst();
  }

  /** Whether a value has content. Docker's tools add empty sections, such as placement. */
  private static boolean hasContent(JsonNode value) {
    return value.isContainerNode()
        ? value.valueStream().anyMatch(FormatDetection::hasContent)
        : !value.isNull() && !value.asText().matches("|false");
  }

  private static Optional<String> findInSection(
      JsonNode model, String section, Function<JsonNode, Optional<String>> detector) {
    return model
        .path(section)
        .propertyStream()
        .sorted(Map.Entry.comparingByKey())
        .flatMap(
            each ->
                detector.apply(each.getValue()).stream()
                    .map(key -> section + "." + each.getKey() + "." + key))
        .findFirst();
  }
}
