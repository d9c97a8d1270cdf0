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

/** The decider of a network. Its spec never changes; containers come and go. */
public record NetworkDecider(String id) implements Decider<NetworkCommand, NetworkEvent, Network> {
  @Override
  public Decision<NetworkEvent> decide(@Nullable Network state, NetworkCommand command) {
    return switch (command) {
      case CreateNetwork create -> create(state, create);
      case AttachContainer attach -> attach(state, attach.endpoint());
      case ObserveContainer observe -> observe(state, observe);
      case DetachContainer detach ->
          state == null || !state.containers().containsKey(detach.container())
              ? Decision.nothing()
              : Decision.accept(new ContainerDetached(detach.container()));
      case RemoveNetwork remove ->
          state == null
              ? Decision.refuse(new NotFound(EntityKind.NETWORK, id))
              : state.removed() ? Decision.nothing() : Decision.accept(new NetworkRemoved());
    };
  }

  private static Decision<NetworkEvent> create(@Nullable Network state, CreateNetwork command) {
    if (state == null) {
      return Decision.accept(new NetworkCreated(command.spec(), command.allocation()));
    }
    return !state.removed() && state.spec().equals(command.spec())
        ? Decision.nothing()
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
        ? Decision.nothing()
        : Decision.accept(new ContainerAttached(endpoint));
  }

  private static Decision<NetworkEvent> observe(@Nullable Network state, ObserveContainer command) {
    ContainerEndpoint known = state == null ? null : state.containers().get(command.container());
    return known == null || command.observed().equals(known.observed())
        ? Decision.nothing()
        : Decision.accept(new ContainerObserved(command.container(), command.observed()));
  }

  @Override
  public Network apply(@Nullable Network state, NetworkEvent event, Meta meta) {
    return switch (event) {
      case NetworkCreated first ->
          state == null ? new Network(first.spec(), meta.time(), false) : state;
      case ContainerAttached joined ->
          existing(state)
              .with(
                  existing(state)
                      .containers()
                      .plus(joined.endpoint().container(), joined.endpoint()));
      case ContainerObserved seen -> {
        Network last = existing(state);
        ContainerEndpoint known = last.containers().get(seen.container());
        yield known == null
            ? last
            : last.with(last.containers().plus(seen.container(), known.as(seen.observed())));
      }
      case ContainerDetached left ->
          existing(state).with(existing(state).containers().minus(left.container()));
      case NetworkRemoved gone -> {
        Network last = existing(state);
        yield new Network(last.spec(), last.createdAt(), true);
      }
    };
  }

  private Network existing(@Nullable Network state) {
    if (state == null) {
      throw new IllegalStateException("network " + id + ": does not start with its creation");
    }
    return state;
  }
}
