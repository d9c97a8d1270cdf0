package io.skep.api.control;

import io.skep.access.Access;
import io.skep.api.forwarding.ForwardedRequest;
import io.skep.dispatcher.SessionHolders;
import io.skep.entity.CommandResult;
import io.skep.entity.node.ManagerStatus;
import io.skep.entity.node.Node;
import io.skep.entity.node.NodeCommand;
import io.skep.entity.node.NodeCommand.SetManagerStatus;
import io.skep.entity.node.NodeCommand.SetNodeAddress;
import io.skep.model.Cause;
import io.skep.model.Failures;
import io.skep.model.IdSource;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.node.SwarmState;
import io.skep.raft.MembershipException;
import io.skep.state.Versioned;
import io.skep.transport.ControlClient;
import io.skep.transport.ControlException;
import io.skep.transport.ControlJson;
import io.skep.transport.ControlRequest;
import io.skep.transport.ControlRoutes;
import java.net.InetAddress;
import java.time.InstantSource;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** The routes by which nodes report a new host address; {@code self} describes this manager. */
public record AddressChangeRoute(
    LocalManager manager,
    SwarmState self,
    HostVerifier hostVerifier,
    InstantSource clock,
    IdSource ids) {
  public static final String ADDRESS_PATH = "/control/v1/address";

  /** A dry run of {@link #ADDRESS_PATH}: fails in the same cases, but changes nothing. */
  public static final String CHECK_PATH = "/control/v1/address/check";

  /** The status if another live host has this node's identity, as a cloned machine does. */
  public static final int DUPLICATE = 409;

  /** The status if another host is connected as this node, but is not known to be alive. */
  public static final int UNDECIDED = 423;

  /** A node's new IP address and, for managers only, its Raft and control host:port. */
  public record Moved(String address, String raft, String control) {
    public static Moved to(SwarmState state) {
      return new Moved(state.advertiseAddress(), state.raftAddress(), state.controlAddress());
    }

    /** Throws a {@link ControlException} unless all addresses are well-formed. */
    Moved validate() {
      try {
        InetAddress.ofLiteral(String.valueOf(address));
        ControlClient.address(Objects.requireNonNullElse(raft, ""));
        ControlClient.address(Objects.requireNonNullElse(control, ""));
        return this;
      } catch (IllegalArgumentException e) {
        throw new ControlException(400, String.valueOf(e.getMessage()));
      }
    }
  }

  /** The response to {@link #ADDRESS_PATH}: a mere acknowledgement. */
  public record Noted(boolean noted) {}

  /** The response to {@link #CHECK_PATH}: whether the swarm has these addresses already. */
  public record Checked(boolean recorded) {}

  /** Decides whether the host that calls from an IP address may act as a node. */
  public interface HostVerifier {
    CompletionStage<SessionHolders.Outcome> verify(NodeId node, String remoteAddress);
  }

  public ControlRoutes routes() {
    return ControlRoutes.none()
        .with("POST", ADDRESS_PATH, Access.MEMBER, this::changeAddress)
        .with("POST", CHECK_PATH, Access.MEMBER, this::check);
  }

  /** Whether this manager's swarm state and Raft group have these addresses for a node. */
  public static boolean isRecorded(LocalManager manager, NodeId id, Moved addresses) {
    Node node = manager.view().current().node(id).map(Versioned::value).orElse(null);
    if (node == null || !addresses.address().equals(node.status().address())) {
      return false;
    }
    ManagerStatus managerStatus = node.managerStatus();
    return managerStatus == null
        || (managerStatus.address().equals(addresses.control())
            && manager.raftGroup().members().stream()
                .noneMatch(
                    it -> it.id().equals(id.value()) && !it.address().equals(addresses.raft())));
  }

  private CompletionStage<HttpResponse> check(ControlRequest request) {
    return verifiedAddresses(request)
        .thenApply(
            addresses ->
                ControlJson.ok(
                    new Checked(isRecorded(manager, request.identity().node(), addresses))));
  }

  private CompletionStage<HttpResponse> changeAddress(ControlRequest request) {
    return verifiedAddresses(request)
        .thenCompose(addresses -> recordAddresses(request.identity().node(), addresses))
        .thenApply(done -> ControlJson.ok(new Noted(true)));
  }

  /** Returns the request's addresses; fails if another host may still be running as the node. */
  private CompletionStage<Moved> verifiedAddresses(ControlRequest request) {
    if (!manager.isActiveLeader() || !manager.raftGroup().hasQuorum()) {
      throw new ControlException(ForwardedRequest.NOT_LEADER, "this manager does not lead");
    }
    NodeId id = request.identity().node();
    return request
        .json(Moved.class)
        .thenApply(Moved::validate)
        .thenCompose(
            addresses ->
                verify(id, addresses, request.remoteAddress())
                    .thenApply(
                        outcome ->
                            switch (outcome) {
                              case ACCEPTED -> addresses;
                              case REFUSED -> throw refusal(UNDECIDED, id, addresses);
                              case DUPLICATE -> throw refusal(DUPLICATE, id, addresses);
                            }));
  }

  /** Checks the caller. A request with the leader's own ID must have the leader's address. */
  private CompletionStage<SessionHolders.Outcome> verify(
      NodeId id, Moved addresses, String remoteAddress) {
    if (id.equals(self.nodeId())) {
      return CompletableFuture.completedStage(
          addresses.address().equals(self.advertiseAddress())
              ? SessionHolders.Outcome.ACCEPTED
              : SessionHolders.Outcome.DUPLICATE);
    }
    return isRecorded(manager, id, addresses)
        ? CompletableFuture.completedStage(SessionHolders.Outcome.ACCEPTED)
        : hostVerifier.verify(id, remoteAddress);
  }

  private ControlException refusal(int status, NodeId id, Moved addresses) {
    return new ControlException(
        status,
        ("node %s cannot move to %s, because it still answers at %s. If the host at %2$s is a copy"
                + " of that machine, run \"docker swarm leave --force\" on the copy, and join it as a"
                + " new node. If it replaces that machine, switch the old one off first")
            .formatted(id, addresses.address(), node(id).status().address()));
  }

  private Node node(NodeId id) {
    return manager
        .view()
        .current()
        .node(id)
        .map(Versioned::value)
        .orElseThrow(() -> new ControlException(404, "node " + id + " not found"));
  }

  private CompletionStage<Void> recordAddresses(NodeId id, Moved addresses) {
    Node node = node(id);
    ManagerStatus managerStatus = node.managerStatus();
    CompletionStage<Void> addressSet = sendCommand(id, new SetNodeAddress(addresses.address()));
    if (managerStatus == null) {
      return addressSet;
    }
    return addressSet
        .thenCompose(done -> manager.raftGroup().add(id.value(), addresses.raft()))
        .exceptionally(AddressChangeRoute::rethrow)
        .thenCompose(
            done ->
                sendCommand(
                    id,
                    new SetManagerStatus(
                        new ManagerStatus(
                            managerStatus.leader(),
                            managerStatus.reachability(),
                            addresses.control()))));
  }

  private static Void rethrow(Throwable failure) {
    Throwable cause = Failures.unwrap(failure);
    throw cause instanceof MembershipException refused
        ? new ControlException(503, String.valueOf(refused.getMessage()))
        : new CompletionException(cause);
  }

  private CompletionStage<Void> sendCommand(NodeId id, NodeCommand command) {
    Meta meta =
        new Meta(clock.instant(), Principal.node(id), Cause.command(ids.next(), "another address"));
    CompletableFuture<Void> result = new CompletableFuture<>();
    return manager
        .commands()
        .node(id, command, meta)
        .thenCompose(
            commandResult -> {
              if (commandResult instanceof CommandResult.Done) {
                result.complete(null);
              } else {
                result.completeExceptionally(
                    new ControlException(
                        503, "node " + id + " could not be updated: " + commandResult));
              }
              return result;
            });
  }
}
