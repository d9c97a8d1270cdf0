package io.skep.api.control;

import io.skep.access.Access;
import io.skep.api.forwarding.ForwardedRequest;
import io.skep.api.http.ApiException;
import io.skep.api.network.NetworkRoutes;
import io.skep.api.resource.ErrorResponses;
import io.skep.dispatcher.NetworkFeed;
import io.skep.entity.CommandResult;
import io.skep.entity.network.Network;
import io.skep.entity.network.NetworkCommand;
import io.skep.entity.network.NetworkCommand.AttachContainer;
import io.skep.entity.network.NetworkCommand.DetachContainer;
import io.skep.entity.network.NetworkCommand.ObserveContainer;
import io.skep.model.Cause;
import io.skep.model.IdSource;
import io.skep.model.Meta;
import io.skep.model.NetworkId;
import io.skep.model.NodeId;
import io.skep.model.ObservedContainer;
import io.skep.model.Principal;
import io.skep.model.address.ContainerEndpoint;
import io.skep.protocol.OverlayAttachment;
import io.skep.protocol.OverlayNetwork;
import io.skep.state.SwarmView;
import io.skep.transport.ControlException;
import io.skep.transport.ControlJson;
import io.skep.transport.ControlRequest;
import io.skep.transport.ControlRoutes;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.jspecify.annotations.Nullable;

/** The routes by which nodes connect standalone (non-task) containers to swarm networks. */
public record ContainerAttachmentRoute(LocalManager manager, InstantSource clock, IdSource ids) {
  public static final String ATTACH_PATH = "/control/v1/attach";
  public static final String DETACH_PATH = "/control/v1/detach";
  public static final String OBSERVE_PATH = "/control/v1/observe";

  /**
   * A request to connect a container to a network, given by name or ID.
   *
   * @param container its ID, or a key that its node assigned before the container had an ID
   * @param address the IP address that the user requested; null for any
   */
  public record Attach(
      String container,
      String name,
      String network,
      List<String> aliases,
      @Nullable String address) {}

  /** A request to disconnect a container; {@code network} is an ID. */
  public record Detach(String container, String network) {}

  /** A node's report of a connected container's current state; {@code network} is an ID. */
  public record Observe(String container, String network, ObservedContainer observed) {
    public Observe {
      Objects.requireNonNull(observed, "observed");
    }
  }

  public record Observed(boolean done) {}

  public record Detached(boolean done) {}

  public ControlRoutes routes() {
    return ControlRoutes.none()
        .with("POST", ATTACH_PATH, Access.MEMBER, this::attach)
        .with("POST", OBSERVE_PATH, Access.MEMBER, this::observe)
        .with("POST", DETACH_PATH, Access.MEMBER, this::detach);
  }

  private NodeId requireLeaderAndGetCaller(ControlRequest request) {
    if (!manager.isActiveLeader() || !manager.raftGroup().hasQuorum()) {
      throw new ControlException(ForwardedRequest.NOT_LEADER, "this manager does not lead");
    }
    return request.identity().node();
  }

  private CompletionStage<HttpResponse> attach(ControlRequest request) {
    NodeId node = requireLeaderAndGetCaller(request);
    return request.json(Attach.class).thenCompose(attach -> attach(node, attach));
  }

  private CompletionStage<HttpResponse> attach(NodeId node, Attach attach) {
    NetworkId id = findNetwork(attach.network());
    ContainerEndpoint endpoint =
        new ContainerEndpoint(
            endpointKey(node, attach.container()),
            node,
            attach.name(),
            attach.aliases(),
            attach.address());
    return sendCommand(node, id, new AttachContainer(endpoint), "connect " + attach.name())
        .thenApply(done -> ControlJson.ok(attachment(id, endpoint.container())));
  }

  /** Prefixes the node's ID, so that a node cannot change the containers of other nodes. */
  private static String endpointKey(NodeId node, String container) {
    return node.value() + "." + container;
  }

  private NetworkId findNetwork(String network) {
    try {
      return NetworkRoutes.find(manager.view().current(), network).id();
    } catch (ApiException e) {
      throw new ControlException(e.status(), "network " + network + " not found");
    }
  }

  private OverlayAttachment attachment(NetworkId id, String container) {
    SwarmView view = manager.view().current();
    Network network = Objects.requireNonNull(view.shared().networks().get(id)).value();
    ContainerEndpoint endpoint = network.containers().get(container);
    OverlayNetwork overlay = NetworkFeed.overlayNetwork(view, id).orElse(null);
    String address = endpoint == null ? null : endpoint.address();
    if (overlay == null || address == null) {
      throw new ControlException(503, "network " + network.name() + " has just been removed");
    }
    return new OverlayAttachment(overlay, address);
  }

  private CompletionStage<HttpResponse> observe(ControlRequest request) {
    NodeId node = requireLeaderAndGetCaller(request);
    return request
        .json(Observe.class)
        .thenCompose(
            report ->
                sendCommand(
                    node,
                    new NetworkId(report.network()),
                    new ObserveContainer(endpointKey(node, report.container()), report.observed()),
                    "report " + report.observed().name()))
        .thenApply(done -> ControlJson.ok(new Observed(true)));
  }

  private CompletionStage<HttpResponse> detach(ControlRequest request) {
    NodeId node = requireLeaderAndGetCaller(request);
    return request
        .json(Detach.class)
        .thenCompose(
            detach ->
                sendCommand(
                    node,
                    new NetworkId(detach.network()),
                    new DetachContainer(endpointKey(node, detach.container())),
                    "disconnect " + detach.container()))
        .thenApply(done -> ControlJson.ok(new Detached(true)));
  }

  private CompletionStage<CommandResult> sendCommand(
      NodeId node, NetworkId id, NetworkCommand command, String description) {
    Meta meta =
        new Meta(clock.instant(), Principal.node(node), Cause.command(ids.next(), description));
    return manager
        .commands()
        .network(id, command, meta)
        .thenApply(ContainerAttachmentRoute::requireDone);
  }

  private static CommandResult requireDone(CommandResult result) {
    try {
      ErrorResponses.requireDone(result);
      return result;
    } catch (ApiException e) {
      throw new ControlException(e.status(), String.valueOf(e.getMessage()));
    }
  }
}
