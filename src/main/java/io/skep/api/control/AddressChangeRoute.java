package io.skep.api.control;

import io.skep.access.Access;
import io.skep.api.forwarding.ForwardedRequest;
import io.skep.ca.control.ControlException;
import io.skep.ca.control.ControlJson;
import io.skep.ca.control.ControlRequest;
import io.skep.ca.control.ControlRoutes;
import io.skep.entity.CommandResult;
import io.skep.entity.node.ManagerStatus;
import io.skep.entity.node.Node;
import io.skep.entity.node.NodeCommand;
import io.skep.entity.node.NodeCommand.SetManagerStatus;
import io.skep.entity.node.NodeCommand.SetNodeAddress;
import io.skep.model.Cause;
import io.skep.model.IdSource;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.node.AdvertiseAddress;
import io.skep.node.SwarmState;
import io.skep.raft.MembershipException;
import io.skep.state.Versioned;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** The route by which nodes report that the address of their host has changed. */
public final class AddressChangeRoute {
  public static final String ADDRESS = "/control/v1/address";

  /**
   * A node's new addresses.
   *
   * @param address without a port
   * @param raft host and port of its Raft server; only used for managers
   * @param control host and port of its control port; only used for managers
   */
  public record Moved(String address, String raft, String control) {
    public static Moved to(SwarmState state) {
      return new Moved(
          state.advertiseAddress(),
          new AdvertiseAddress.HostPort(state.advertiseAddress(), state.raftPort()).toString(),
          state.advertised());
    }
  }

  /** The response to {@link Moved}. */
  public record Noted(boolean noted) {}

  private final LocalManager system;
  private final InstantSource clock;
  private final IdSource ids;

  public AddressChangeRoute(LocalManager system, InstantSource clock, IdSource ids) {
    this.system = system;
    this.clock = clock;
    this.ids = ids;
  }

  public ControlRoutes routes() {
    return ControlRoutes.none().with("POST", ADDRESS, Access.MEMBER, this::moved);
  }

  private CompletionStage<HttpResponse> moved(ControlRequest request) {
    if (!system.leads() || !system.managers().hasQuorum()) {
      throw new ControlException(ForwardedRequest.NOT_HERE, "this manager does not lead");
    }
    NodeId node = request.identity().node();
    return request
        .json(Moved.class)
        .thenCompose(moved -> note(node, moved))
        .thenApply(done -> ControlJson.ok(new Noted(true)));
  }

  private CompletionStage<Void> note(NodeId id, Moved moved) {
    Node node =
        system
            .view()
            .current()
            .node(id)
            .map(Versioned::value)
            .orElseThrow(() -> new ControlException(404, "node " + id + " not found"));
    ManagerStatus manages = node.managerStatus();
    CompletionStage<Void> known = tell(id, new SetNodeAddress(moved.address()));
    if (manages == null) {
      return known;
    }
    return known
        .thenCompose(done -> system.managers().add(id.value(), moved.raft()))
        .exceptionally(AddressChangeRoute::refuse)
        .thenCompose(
            done ->
                tell(
                    id,
                    new SetManagerStatus(
                        new ManagerStatus(
                            manages.leader(), manages.reachability(), moved.control()))));
  }

  private static Void refuse(Throwable failure) {
    Throwable why = failure instanceof CompletionException ? failure.getCause() : failure;
    throw why instanceof MembershipException refused
        ? new ControlException(503, String.valueOf(refused.getMessage()))
        : new CompletionException(why);
  }

  private CompletionStage<Void> tell(NodeId id, NodeCommand command) {
    Meta meta =
        new Meta(clock.instant(), Principal.node(id), Cause.command(ids.next(), "another address"));
    CompletableFuture<Void> noted = new CompletableFuture<>();
    return system
        .commands()
        .node(id, command, meta)
        .thenCompose(
            commandResult -> {
              if (commandResult instanceof CommandResult.Done) {
                noted.complete(null);
              } else {
                noted.completeExceptionally(
                    new ControlException(
                        503, "node " + id + " could not be updated: " + commandResult));
              }
              return noted;
            });
  }
}
