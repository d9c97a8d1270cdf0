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

/** The routes by which nodes report that the address of their host has changed. */
public final class AddressChangeRoute {
  public static final String ADDRESS = "/control/v1/address";

  /** A dry run of {@link #ADDRESS}: fails in the same cases, but changes nothing. */
  public static final String CHECK = "/control/v1/address/check";

  /** The status if another live host has this node's identity, as a cloned machine does. */
  public static final int DUPLICATE = 409;

  /** The status if another host holds the node's session, but is not known to be alive. */
  public static final int UNDECIDED = 423;

  /**
   * The request: a node's new addresses.
   *
   * @param address without a port
   * @param raft host and port of its Raft server; only used for managers
   * @param control host and port of its control port; only used for managers
   */
  public record Moved(String address, String raft, String control) {
    public static Moved to(SwarmState state) {
      return new Moved(state.advertiseAddress(), state.raft(), state.advertised());
    }

    /** Throws a {@link ControlException} unless all addresses are well-formed. */
    Moved checked() {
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

  /** The response to {@link #ADDRESS}. */
  public record Noted(boolean noted) {}

  /** The response to {@link #CHECK}: whether the swarm has these addresses already. */
  public record Checked(boolean recorded) {}

  /** Decides whether the host that calls from an IP address may act as a node. */
  public interface Hosts {
    CompletionStage<SessionHolders.Outcome> judge(NodeId node, String from);
  }

  private final LocalManager system;
  private final SwarmState self;
  private final Hosts hosts;
  private final InstantSource clock;
  private final IdSource ids;

  public AddressChangeRoute(
      LocalManager system, SwarmState self, Hosts hosts, InstantSource clock, IdSource ids) {
    this.system = system;
    this.self = self;
    this.hosts = hosts;
    this.clock = clock;
    this.ids = ids;
  }

  public ControlRoutes routes() {
    return ControlRoutes.none()
        .with("POST", ADDRESS, Access.MEMBER, this::moved)
        .with("POST", CHECK, Access.MEMBER, this::check);
  }

  /** Whether this manager's view and Raft group have these addresses for a node. */
  public static boolean isRecorded(LocalManager system, NodeId id, Moved moved) {
    Node node = system.view().current().node(id).map(Versioned::value).orElse(null);
    if (node == null || !moved.address().equals(node.status().address())) {
      return false;
    }
    ManagerStatus manages = node.managerStatus();
    return manages == null
        || (manages.address().equals(moved.control())
            && system.managers().members().stream()
                .noneMatch(it -> it.id().equals(id.value()) && !it.address().equals(moved.raft())));
  }

  private CompletionStage<HttpResponse> check(ControlRequest request) {
    return permitted(request)
        .thenApply(
            moved ->
                ControlJson.ok(new Checked(isRecorded(system, request.identity().node(), moved))));
  }

  private CompletionStage<HttpResponse> moved(ControlRequest request) {
    return permitted(request)
        .thenCompose(moved -> note(request.identity().node(), moved))
        .thenApply(done -> ControlJson.ok(new Noted(true)));
  }

  /** Returns the request's addresses; fails if another host may still be running as the node. */
  private CompletionStage<Moved> permitted(ControlRequest request) {
    if (!system.leads() || !system.managers().hasQuorum()) {
      throw new ControlException(ForwardedRequest.NOT_HERE, "this manager does not lead");
    }
    NodeId id = request.identity().node();
    return request
        .json(Moved.class)
        .thenApply(Moved::checked)
        .thenCompose(
            moved ->
                judge(id, moved, request.remoteAddress())
                    .thenApply(
                        outcome ->
                            switch (outcome) {
                              case ACCEPTED -> moved;
                              case REFUSED -> throw refusal(UNDECIDED, id, moved);
                              case DUPLICATE -> throw refusal(DUPLICATE, id, moved);
                            }));
  }

  /** Checks the caller; for the leader's own node ID by address, because it has no session. */
  private CompletionStage<SessionHolders.Outcome> judge(NodeId id, Moved moved, String from) {
    if (id.equals(self.nodeId())) {
      return CompletableFuture.completedStage(
          moved.address().equals(self.advertiseAddress())
              ? SessionHolders.Outcome.ACCEPTED
              : SessionHolders.Outcome.DUPLICATE);
    }
    return isRecorded(system, id, moved)
        ? CompletableFuture.completedStage(SessionHolders.Outcome.ACCEPTED)
        : hosts.judge(id, from);
  }

  private ControlException refusal(int status, NodeId id, Moved moved) {
    return new ControlException(
        status,
        ("node %s cannot move to %s, because it still answers at %s. If the host at %2$s is a copy"
                + " of that machine, run \"docker swarm leave --force\" on the copy, and join it as a"
                + " new node. If it replaces that machine, switch the old one off first")
            .formatted(id, moved.address(), node(id).status().address()));
  }

  private Node node(NodeId id) {
    return system
        .view()
        .current()
        .node(id)
        .map(Versioned::value)
        .orElseThrow(() -> new ControlException(404, "node " + id + " not found"));
  }

  private CompletionStage<Void> note(NodeId id, Moved moved) {
    Node node = node(id);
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
    Throwable why = Failures.unwrap(failure);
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
