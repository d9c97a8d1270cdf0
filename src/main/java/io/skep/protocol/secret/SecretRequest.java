package io.skep.protocol.secret;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The body of a {@code /SecretProvider.GetSecret} request to a secret driver plugin. As in Docker
 * Swarm, empty fields are omitted, and templates in the hostname are not expanded.
 */
@JsonInclude(Include.NON_EMPTY)
public record SecretRequest(
    @JsonProperty("SecretName") String secretName,
    @JsonProperty("SecretLabels") Map<String, String> secretLabels,
    @JsonProperty("ServiceHostname") @Nullable String hostname,
    @JsonProperty("ServiceID") String serviceId,
    @JsonProperty("ServiceName") String serviceName,
    @JsonProperty("ServiceLabels") Map<String, String> serviceLabels,
    @JsonProperty("TaskID") String taskId,
    @JsonProperty("TaskName") String taskName,
    @JsonProperty("TaskImage") @Nullable String image,
    @JsonProperty("NodeID") String nodeId,
    @JsonProperty("ServiceEndpointSpec") @Nullable Endpoint endpoint) {
  /** The service's endpoint. {@code mode} is 0 for a virtual IP, 1 for DNS round robin. */
  public record Endpoint(
      @JsonProperty("Mode") @JsonInclude(Include.NON_DEFAULT) int mode,
      @JsonProperty("Ports") @JsonInclude(Include.NON_EMPTY) List<Port> ports) {}

  /** {@code protocol} is 0 TCP, 1 UDP or 2 SCTP; {@code publishMode} 0 routing mesh or 1 host. */
  public record Port(
      @JsonProperty("Name") @JsonInclude(Include.NON_EMPTY) @Nullable String name,
      @JsonProperty("Protocol") @JsonInclude(Include.NON_DEFAULT) int protocol,
      @JsonProperty("TargetPort") @JsonInclude(Include.NON_DEFAULT) long targetPort,
      @JsonProperty("PublishedPort") @JsonInclude(Include.NON_DEFAULT) long publishedPort,
      @JsonProperty("PublishMode") @JsonInclude(Include.NON_DEFAULT) int publishMode) {}
}
