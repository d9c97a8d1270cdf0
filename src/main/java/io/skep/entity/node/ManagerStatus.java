package io.skep.entity.node;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.skep.model.json.DockerJson;
import io.skep.model.json.OmitZero;
import io.skep.model.spec.node.Reachability;

/** The status of a manager in the Raft group. The address is host and port of its control port. */
@DockerJson
public record ManagerStatus(
    @OmitZero boolean leader, String reachability, @JsonProperty("Addr") String address) {
  public ManagerStatus(boolean leader, Reachability reachability, String address) {
    this(leader, reachability.toString(), address);
  }
}
