package io.skep.agent;

import io.skep.agent.ContainerNetworks.PlainContainers;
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
  private final String trouble;
  private volatile Consumer<InLine> listener = done -> {};

  NoContainerNetworks(String trouble) {
    this.trouble = trouble;
  }

  @Override
  public void listen(Consumer<InLine> next) {
    listener = next;
  }

  @Override
  public void reportTo(PlainContainers managers) {
    // No container gets an address here.
  }

  @Override
  public void update(NetworkUpdate update) {
    if (!update.more()) {
      listener.accept(new InLine(update.version(), List.of()));
    }
  }

  @Override
  public void settle() {
    // There is nothing to wait for.
  }

  @Override
  public void beforeStart(String container) {
    // No container has a network of the swarm.
  }

  @Override
  public void settle(OverlayAttachment attachment) {
    // There is nothing to wait for.
  }

  @Override
  public void drain(String task, long pid, Duration limit) {
    // No connections were routed to the container.
  }

  @Override
  public void withdraw(String task, Duration limit) {
    // No connections were routed to the task.
  }

  @Override
  public AgentAnswer answer(AgentQuestion question) {
    return new AgentAnswer.Unable(trouble);
  }

  @Override
  public Optional<String> trouble() {
    return trouble.isEmpty() ? Optional.empty() : Optional.of(trouble);
  }

  @Override
  public Optional<String> obstacle(OverlayNetwork network) {
    return trouble();
  }

  @Override
  public Optional<String> tunnelKey() {
    return Optional.empty();
  }

  @Override
  public long repairs() {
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
