package io.skep.protocol.secret;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The body of a {@code /SecretProvider.GetSecret} request to a secret driver plugin. As in Docker
 * Swarm, empty fields are omitted.
 *
 * @param hostname the hostname in the service's spec, with its templates not expanded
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

  /**
   * A published port.
   *
   * @param protocol 0 for TCP, 1 for UDP, 2 for SCTP
   * @param publishMode 0 for the routing mesh, 1 for the host
   */
  public record Port(
      @JsonProperty("Name") @JsonInclude(Include.NON_EMPTY) @Nullable String name,
      @JsonProperty("Protocol") @JsonInclude(Include.NON_DEFAULT) int protocol,
      @JsonProperty("TargetPort") @JsonInclude(Include.NON_DEFAULT) long targetPort,
      @JsonProperty("PublishedPort") @JsonInclude(Include.NON_DEFAULT) long publishedPort,
      @JsonProperty("PublishMode") @JsonInclude(Include.NON_DEFAULT) int publishMode) {}
}
