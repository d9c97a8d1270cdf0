package io.skep.entity.node;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.skep.model.Release;
import io.skep.model.spec.node.Availability;
import io.skep.model.spec.node.CsiInfo;
import io.skep.model.spec.node.NodeCondition;
import io.skep.model.spec.node.NodeDescription;
import io.skep.model.spec.node.NodeSpec;
import io.skep.model.spec.node.Reachability;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state of a node.
 *
 * @param revision counts the changes of its spec, from 1
 * @param drainedAt when its availability became drain; null if it is not drain
 * @param conditions its reported problems, such as a full disk, the most serious first; a node that
 *     is not ready keeps the last ones that it reported
 */
public record Node(
    NodeSpec spec,
    @Nullable NodeDescription description,
    NodeStatus status,
    @Nullable ManagerStatus managerStatus,
    long revision,
    Instant createdAt,
    Instant updatedAt,
    @Nullable Instant drainedAt,
    boolean removed,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<NodeCondition> conditions) {

  /** Accepts null conditions, because snapshots of earlier releases have none. */
  public Node {
    conditions = conditions == null ? List.of() : List.copyOf(conditions);
  }

  /** Returns the Skep release that the node last ran; 0.1.0 did not report its version. */
  public Release release() {
    Release reported = description == null ? null : description.release();
    return reported == null ? Release.V0_1 : reported;
  }

  public Optional<NodeCondition> condition(NodeCondition.Type type) {
    return conditions.stream().filter(each -> type.is(each.type())).findFirst();
  }

  /** Returns the status message followed by the conditions; empty if there is neither. */
  public Optional<String> statusMessage() {
    Stream<String> described =
        conditions.stream().map(each -> each.summary() + ": " + each.message());
    String conditionText = described.collect(Collectors.joining(" "));
    String statusText = Objects.requireNonNullElse(status.message(), "");
    return Optional.of(
            statusText.isEmpty() || conditionText.isEmpty()
                ? statusText + conditionText
                : statusText + "; last reported: " + conditionText)
        .filter(text -> !text.isEmpty());
  }

  /** Whether the node responds. Its conditions may still prevent it from taking tasks. */
  public boolean isReady() {
    return NodeState.READY.is(status.state());
  }

  /** Whether the node has stopped responding but is not down yet. Its tasks may be unreachable. */
  public boolean isSilent() {
    return NodeState.UNKNOWN.is(status.state()) && NodeStatus.SILENT.equals(status.message());
  }

  /** Whether other nodes may fail to reach its tasks: it is silent, or its address changed. */
  public boolean isOutOfReach() {
    return isSilent() || condition(NodeCondition.Type.ADDRESS_CHANGED).isPresent();
  }

  public boolean isUnreachableManager() {
    return managerStatus != null && Reachability.UNREACHABLE.is(managerStatus.reachability());
  }

  public boolean isDown() {
    return NodeState.DOWN.is(status.state());
  }

  /** Whether the node is stopping its tasks to leave the swarm. */
  public boolean isLeaving() {
    return NodeState.DISCONNECTED.is(status.state());
  }

  public boolean isActive() {
    return Availability.ACTIVE.is(spec.availability());
  }

  public boolean isDrained() {
    return Availability.DRAIN.is(spec.availability());
  }

  /** Returns the node's info from this CSI driver; empty if the node does not have the driver. */
  public Optional<CsiInfo> driver(String name) {
    return Optional.ofNullable(description)
        .flatMap(nodeDescription -> nodeDescription.driver(name));
  }

  Node withDescription(NodeDescription newDescription, Instant time) {
    return new Node(
        spec,
        newDescription,
        status,
        managerStatus,
        revision,
        createdAt,
        time,
        drainedAt,
        removed,
        conditions);
  }

  Node withStatus(NodeStatus newStatus, Instant time) {
    return new Node(
        spec,
        description,
        newStatus,
        managerStatus,
        revision,
        createdAt,
        time,
        drainedAt,
        removed,
        conditions);
  }

  Node withManagerStatus(@Nullable ManagerStatus newStatus, Instant time) {
    return new Node(
        spec,
        description,
        status,
        newStatus,
        revision,
        createdAt,
        time,
        drainedAt,
        removed,
        conditions);
  }

  Node withSpec(NodeSpec newSpec, Instant time) {
    Instant since =
        Availability.DRAIN.is(newSpec.availability())
            ? Objects.requireNonNullElse(drainedAt, time)
            : null;
    return new Node(
        newSpec,
        description,
        status,
        managerStatus,
        revision + 1,
        createdAt,
        time,
        since,
        removed,
        conditions);
  }

  /** Replaces the conditions; a condition that persists keeps its start time. */
  Node withConditions(List<NodeCondition> reported, Instant time) {
    List<NodeCondition> dated =
        reported.stream()
            .map(each -> each.withSince(conditionSince(each.type()).orElse(time)))
            .toList();
    return new Node(
        spec,
        description,
        status,
        managerStatus,
        revision,
        createdAt,
        time,
        drainedAt,
        removed,
        dated);
  }

  private Optional<Instant> conditionSince(String type) {
    return conditions.stream()
        .filter(each -> each.type().equals(type))
        .findFirst()
        .map(NodeCondition::since);
  }

  Node markRemoved(Instant time) {
    return new Node(
        spec,
        description,
        status,
        managerStatus,
        revision,
        createdAt,
        time,
        drainedAt,
        true,
        conditions);
  }
}
