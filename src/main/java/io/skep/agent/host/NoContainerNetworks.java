package io.skep.agent.host;

import io.skep.agent.host.ContainerNetworks.ContainerReporter;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentQuestion;
import io.skep.protocol.NetworkUpdate;
import io.skep.protocol.OverlayAttachment;
import io.skep.protocol.OverlayNetwork;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The no-op implementation for a node that cannot provide overlay networks or the routing mesh. */
final class NoContainerNetworks implements ContainerNetworks {
  private final String reason;
  private volatile Consumer<AppliedState> listener = state -> {};

  NoContainerNetworks(String reason) {
    this.reason = reason;
  }

  @Override
  public void setListener(Consumer<AppliedState> newListener) {
    listener = newListener;
  }

  @Override
  public void setReporter(ContainerReporter reporter) {
    // No container gets an address here.
  }

  @Override
  public void update(NetworkUpdate update) {
    if (!update.more()) { // the last part of the update
      listener.accept(new AppliedState(update.version(), List.of()));
    }
  }

  @Override
  public void awaitApplied() {
    // There is nothing to wait for.
  }

  @Override
  public void beforeStart(String container) {
    // No container has a network of the swarm.
  }

  @Override
  public void awaitApplied(OverlayAttachment attachment) {
    // There is nothing to wait for.
  }

  @Override
  public void drain(String task, long pid, Duration timeout) {
    // No connections were routed to the container.
  }

  @Override
  public void awaitFailover(String task, Duration timeout) {
    // No connections were routed to the task.
  }

  @Override
  public AgentAnswer answer(AgentQuestion question) {
    return new AgentAnswer.Unable(reason);
  }

  @Override
  public Optional<String> unavailableReason() {
    return reason.isEmpty() ? Optional.empty() : Optional.of(reason);
  }

  @Override
  public Optional<String> unsupportedReason(OverlayNetwork network) {
    return unavailableReason();
  }

  @Override
  public Optional<String> wireGuardKey() {
    return Optional.empty();
  }

  @Override
  public long repairCount() {
    return 0;
  }

  @Override
  public void leave() {
    // There is nothing to remove.
  }

  @Override
  public void close() {
    // There is nothing to stop.
  }
}
