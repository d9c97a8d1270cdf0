package io.skep.api.network;

import io.skep.api.gate.ActiveSwarm;
import io.skep.entity.CommandResult;
import io.skep.entity.network.Network;
import io.skep.entity.network.NetworkCommand.RemoveNetwork;
import io.skep.model.Meta;
import io.skep.model.NetworkId;
import io.skep.model.address.ContainerEndpoint;
import io.skep.state.Versioned;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Removes a swarm network. First waits briefly for standalone containers to leave it, because nodes
 * report with a delay that a container has stopped or is gone, and take some seconds to report that
 * a new one was never started.
 */
record NetworkRemoval(ActiveSwarm swarm, NetworkId id) {
  private static final int MAX_POLLS_FOR_RUNNING = 20;
  private static final int MAX_POLLS_FOR_NEW = 150;

  private static final Executor POLL_DELAY =
      CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS);

  CompletionStage<CommandResult> run(Meta meta) {
    return awaitNoContainers(0)
        .thenCompose(ignored -> swarm.commands().network(id, new RemoveNetwork(), meta));
  }

  private CompletionStage<Void> awaitNoContainers(int polls) {
    Versioned<Network> network = swarm.view().current().shared().networks().get(id);
    List<ContainerEndpoint> containers =
        network == null
            ? List.of()
            : network.value().containers().values().stream()
                .filter(ContainerEndpoint::mayRun)
                .toList();
    // observed() is null until the node has first reported the container.
    boolean onlyNew = containers.stream().allMatch(container -> container.observed() == null);
    return containers.isEmpty() || polls >= (onlyNew ? MAX_POLLS_FOR_NEW : MAX_POLLS_FOR_RUNNING)
        ? CompletableFuture.allOf()
        : CompletableFuture.runAsync(() -> {}, POLL_DELAY)
            .thenCompose(waited -> awaitNoContainers(polls + 1));
  }
}
