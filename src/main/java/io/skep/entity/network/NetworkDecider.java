package io.skep.entity.network;

import io.skep.entity.Decider;
import io.skep.entity.network.NetworkCommand.AttachContainer;
import io.skep.entity.network.NetworkCommand.CreateNetwork;
import io.skep.entity.network.NetworkCommand.DetachContainer;
import io.skep.entity.network.NetworkCommand.ObserveContainer;
import io.skep.entity.network.NetworkCommand.RemoveNetwork;
import io.skep.entity.network.NetworkEvent.ContainerAttached;
import io.skep.entity.network.NetworkEvent.ContainerDetached;
import io.skep.entity.network.NetworkEvent.ContainerObserved;
import io.skep.entity.network.NetworkEvent.NetworkCreated;
import io.skep.entity.network.NetworkEvent.NetworkRemoved;
import io.skep.model.Decision;
import io.skep.model.EntityKind;
import io.skep.model.Meta;
import io.skep.model.ObjectRejection.NameTaken;
import io.skep.model.ObjectRejection.NotFound;
import io.skep.model.address.ContainerEndpoint;
import org.jspecify.annotations.Nullable;

/** Turns a network's commands into events. Only its attached standalone containers change. */
public record NetworkDecider(String id) implements Decider<NetworkCommand, NetworkEvent, Network> {
  @Override
  public Decision<NetworkEvent> decide(@Nullable Network state, NetworkCommand command) {
    return switch (command) {
      case CreateNetwork create -> create(state, create);
      case AttachContainer attach -> attach(state, attach.endpoint());
      case ObserveContainer observe -> observe(state, observe); // its node has reported on it
      case DetachContainer detach ->
          state == null || !state.containers().containsKey(detach.container())
              ? Decision.noChange()
              : Decision.accept(new ContainerDetached(detach.container()));
      case RemoveNetwork remove ->
          state == null
              ? Decision.refuse(new NotFound(EntityKind.NETWORK, id))
              : state.removed() ? Decision.noChange() : Decision.accept(new NetworkRemoved());
    };
  }

  private static Decision<NetworkEvent> create(@Nullable Network state, CreateNetwork command) {
    if (state == null) {
      // its subnets and VXLAN IDs
      return Decision.accept(new NetworkCreated(command.spec(), command.allocation()));
    }
    return !state.removed() && state.spec().equals(command.spec())
        ? Decision.noChange()
        : Decision.refuse(new NameTaken(EntityKind.NETWORK, state.name()));
  }

  private Decision<NetworkEvent> attach(@Nullable Network state, ContainerEndpoint endpoint) {
    if (state == null || state.removed()) {
      return Decision.refuse(new NotFound(EntityKind.NETWORK, id));
    }
    if (!state.spec().attachable()) {
      return Decision.refuse(new NetworkRejection.NotAttachable(state.name()));
    }
    return state.containers().containsKey(endpoint.container())
        ? Decision.noChange()
        : Decision.accept(new ContainerAttached(endpoint));
  }

  private static Decision<NetworkEvent> observe(@Nullable Network state, ObserveContainer command) {
    ContainerEndpoint endpoint = state == null ? null : state.containers().get(command.container());
    return endpoint == null || command.observed().equals(endpoint.observed())
        ? Decision.noChange()
        : Decision.accept(new ContainerObserved(command.container(), command.observed()));
  }

  @Override
  public Network apply(@Nullable Network state, NetworkEvent event, Meta meta) {
    return switch (event) {
      case NetworkCreated created ->
          state == null ? new Network(created.spec(), meta.time(), false) : state;
      case ContainerAttached attached ->
          requireCreated(state)
              .withContainers(
                  requireCreated(state)
                      .containers()
                      .plus(attached.endpoint().container(), attached.endpoint()));
      case ContainerObserved observed -> {
        Network current = requireCreated(state);
        ContainerEndpoint endpoint = current.containers().get(observed.container());
        yield endpoint == null
            ? current
            : current.withContainers(
                current
                    .containers()
                    .plus(observed.container(), endpoint.withObserved(observed.observed())));
      }
      case ContainerDetached detached ->
          requireCreated(state)
              .withContainers(requireCreated(state).containers().minus(detached.container()));
      case NetworkRemoved removed -> {
        Network current = requireCreated(state);
        yield new Network(current.spec(), current.createdAt(), true);
      }
    };
  }

  private Network requireCreated(@Nullable Network state) {
    if (state == null) {
      throw new IllegalStateException("network " + id + ": does not start with its creation");
    }
    return state;
  }
}
