package io.skep.model.spec;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.skep.model.Immutable;
import io.skep.model.json.DockerJson;
import io.skep.model.spec.container.ConfigReference;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.container.SecretReference;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The spec of a service; the API returns it as it was sent. */
@DockerJson
public record ServiceSpec(
    @Nullable String name,
    @JsonInclude @Nullable Map<String, String> labels,
    @Nullable TaskSpec taskTemplate,
    @Nullable ServiceMode mode,
    @Nullable UpdateConfig updateConfig,
    @Nullable UpdateConfig rollbackConfig,
    @Nullable List<NetworkAttachment> networks,
    @Nullable EndpointSpec endpointSpec) {
  /** The label that names the stack of a service, or of any other object. */
  public static final String STACK_LABEL = "com.docker.stack.namespace";

  public ServiceSpec {
    labels = Immutable.sortedOrEmpty(labels);
    networks = Immutable.list(networks);
  }

  public ServiceSpec withTaskTemplate(@Nullable TaskSpec next) {
    return new ServiceSpec(
        name, labels, next, mode, updateConfig, rollbackConfig, networks, endpointSpec);
  }

  /** Sets the service-level networks, which clients before API 1.25 use. */
  public ServiceSpec withNetworks(@Nullable List<NetworkAttachment> next) {
    return new ServiceSpec(
        name, labels, taskTemplate, mode, updateConfig, rollbackConfig, next, endpointSpec);
  }

  public ServiceSpec withMode(@Nullable ServiceMode next) {
    return new ServiceSpec(
        name, labels, taskTemplate, next, updateConfig, rollbackConfig, networks, endpointSpec);
  }

  public ServiceSpec withLabel(String key, String value) {
    Map<String, String> next = new TreeMap<>(Immutable.sortedOrEmpty(labels));
    next.put(key, value);
    return new ServiceSpec(
        name, next, taskTemplate, mode, updateConfig, rollbackConfig, networks, endpointSpec);
  }

  public ServiceSpec withoutLabel(String key) {
    Map<String, String> next = new TreeMap<>(Immutable.sortedOrEmpty(labels));
    next.remove(key);
    return new ServiceSpec(
        name, next, taskTemplate, mode, updateConfig, rollbackConfig, networks, endpointSpec);
  }

  public Optional<String> label(String key) {
    return Optional.ofNullable(labels == null ? null : labels.get(key));
  }

  public String image() {
    return taskTemplate == null ? "" : taskTemplate.image();
  }

  /** Whether this is a job. */
  public boolean runsToCompletion() {
    return mode != null && (mode.replicatedJob() != null || mode.globalJob() != null);
  }

  /** Whether the service or job runs one task on each node. */
  @JsonIgnore
  public boolean isGlobal() {
    return mode != null && (mode.global() != null || mode.globalJob() != null);
  }

  /** Returns the number of replicas; empty for jobs and global services. */
  public Optional<Long> replicas() {
    return runsToCompletion() || isGlobal()
        ? Optional.empty()
        : Optional.of(
            Optional.ofNullable(mode)
                .map(ServiceMode::replicated)
                .map(Replicated::replicas)
                .orElse(1L));
  }

  public ServiceSpec withImage(String next) {
    return withContainer(container -> container.withImage(next));
  }

  /** Replaces the IDs of secrets and configs ("payloads"), given each one's ID and name. */
  public ServiceSpec withPayloadIds(
      BinaryOperator<String> mapSecret, BinaryOperator<String> mapConfig) {
    return withContainer(container -> container.withSecretAndConfigIds(mapSecret, mapConfig));
  }

  public ServiceSpec withPayloads(
      UnaryOperator<SecretReference> mapSecret, UnaryOperator<ConfigReference> mapConfig) {
    return withContainer(container -> container.mapSecretsAndConfigs(mapSecret, mapConfig));
  }

  public ServiceSpec withContainer(UnaryOperator<ContainerSpec> change) {
    return taskTemplate == null ? this : withTaskTemplate(taskTemplate.withContainer(change));
  }

  /** Whether its containers may write to a named volume or a path of their hosts. */
  public boolean writesToStorage() {
    return taskTemplate != null
        && taskTemplate.containerSpec() != null
        && taskTemplate.containerSpec().writesToStorage();
  }
}
