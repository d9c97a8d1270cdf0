package io.skep.api.control;

import io.skep.api.gate.LocalNodeStatus;
import io.skep.ca.Identity;
import io.skep.ca.Roster;
import io.skep.entity.CommandResult;
import io.skep.entity.cluster.Cluster;
import io.skep.entity.node.Node;
import io.skep.entity.node.NodeCommand.JoinNode;
import io.skep.entity.node.NodeState;
import io.skep.entity.node.NodeStatus;
import io.skep.membership.admission.CertificateIssuer;
import io.skep.membership.admission.JoinTokenGrant;
import io.skep.membership.admission.Readmission;
import io.skep.model.Cause;
import io.skep.model.IdSource;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.model.spec.node.Availability;
import io.skep.model.spec.node.NodeRole;
import io.skep.model.spec.node.NodeSpec;
import io.skep.state.LiveView;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import io.skep.transport.CertificatePolicy;
import io.skep.transport.ControlException;
import io.skep.transport.JoinService;
import io.skep.transport.LeaderInfo;
import io.skep.transport.ManagerAddress;
import io.skep.transport.NodeJoinRequest;
import io.skep.transport.NodeJoinResponse;
import io.skep.transport.RejoinRequest;
import io.skep.transport.RenewalRequest;
import io.skep.transport.RenewalResponse;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Admits new nodes, and issues and renews node certificates, for the CSR in each request. */
public final class SwarmJoinService implements JoinService {
  private static final Logger LOG = LoggerFactory.getLogger(SwarmJoinService.class);

  private final LocalManager manager;
  private final Supplier<Optional<InetSocketAddress>> leader;
  private final BooleanSupplier isUpToDate;
  private final CertificateIssuer certificateIssuer;
  private final InstantSource clock;
  private final IdSource ids;

  /** {@code leader} supplies the leader's address if another node leads. */
  public SwarmJoinService(
      LocalManager manager,
      Supplier<Optional<InetSocketAddress>> leader,
      BooleanSupplier isUpToDate,
      CertificateIssuer certificateIssuer,
      InstantSource clock,
      IdSource ids) {
    this.manager = manager;
    this.leader = leader;
    this.isUpToDate = isUpToDate;
    this.certificateIssuer = certificateIssuer;
    this.clock = clock;
    this.ids = ids;
  }

  private Cluster cluster() {
    Versioned<Cluster> cluster = manager.view().current().cluster();
    if (cluster == null) {
      throw new ControlException(503, "this manager has not read the swarm's data yet");
    }
    return cluster.value();
  }

  @Override
  public String rootCertificate() {
    return trustRoot(cluster());
  }

  private static String trustRoot(Cluster cluster) {
    String root = cluster.tlsInfo().trustRoot();
    return root == null ? "" : root;
  }

  @Override
  public List<ManagerAddress> managers() {
    return managers(manager.view());
  }

  public static List<ManagerAddress> managers(LiveView view) {
    return view.managers().entrySet().stream()
        .map(
            each ->
                new ManagerAddress(
                    each.getKey().value(), each.getValue().address(), each.getValue().leader()))
        .toList();
  }

  public static List<LocalNodeStatus.Manager> managersForInfo(LiveView view) {
    return managers(view).stream()
        .map(each -> new LocalNodeStatus.Manager(each.node(), each.address()))
        .toList();
  }

  @Override
  public LeaderInfo leader() {
    return manager.isActiveLeader()
        ? new LeaderInfo.ThisNode()
        : leader
            .get()
            .<LeaderInfo>map(LeaderInfo.OtherNode::new)
            .orElseGet(LeaderInfo.Unknown::new);
  }

  @Override
  public CertificatePolicy policy(NodeId node, long knownRemovalIndex) {
    Cluster cluster = cluster();
    if (!isUpToDate.getAsBoolean()) {
      throw new ControlException(503, "this manager may not be up to date");
    }
    String issuer = cluster.signingTlsInfo().certIssuerPublicKey();
    return new CertificatePolicy(
        role(cluster, node).toString(),
        issuer == null ? "" : issuer,
        rootCertificate(),
        roster(manager.view().current(), knownRemovalIndex));
  }

  private Roster roster(SwarmView view, long knownRemovalIndex) {
    return new Roster( // the managers, and the nodes removed since that log index
        view.removedNodes().lastIndex(),
        List.copyOf(manager.view().managers().keySet()),
        view.removedNodes().removedAfter(knownRemovalIndex));
  }

  private NodeRole role(Cluster cluster, NodeId node) {
    return manager
        .view()
        .current()
        .node(node)
        .map(entry -> role(entry.value()))
        .orElseThrow(
            () -> JoinService.unknownNode(new Identity(cluster.id(), node, NodeRole.WORKER)));
  }

  /** Returns the certificate's role. A demoted manager keeps its role until it leaves Raft. */
  private static NodeRole role(Node node) {
    return node.managerStatus() != null
        ? NodeRole.MANAGER
        : NodeRole.of(String.valueOf(node.spec().role()));
  }

  @Override
  public CompletionStage<NodeJoinResponse> admit(NodeJoinRequest request, String remoteAddress) {
    Cluster cluster = cluster();
    NodeId node = new NodeId(ids.next());
    Meta meta =
        new Meta(
            clock.instant(),
            Principal.node(node),
            Cause.command(ids.next(), "join from " + remoteAddress));
    JoinTokenGrant joinTokenGrant =
        certificateIssuer.checkToken(cluster, request.token(), meta.time());
    return certificateIssuer
        .sign(cluster, request.request(), new Identity(cluster.id(), node, joinTokenGrant.role()))
        .thenCompose(
            chain ->
                joinTokenGrant
                    // counts a use, if the token's uses are limited
                    .use(manager.commands(), node, meta)
                    .thenCompose(
                        used ->
                            admit(
                                cluster,
                                request,
                                remoteAddress,
                                node,
                                joinTokenGrant.role(),
                                chain,
                                meta)));
  }

  private CompletionStage<NodeJoinResponse> admit(
      Cluster cluster,
      NodeJoinRequest request,
      String remoteAddress,
      NodeId node,
      NodeRole role,
      String chain,
      Meta meta) {
    String address = request.address() == null ? remoteAddress : request.address();
    JoinNode join =
        new JoinNode(
            new NodeSpec(
                null,
                Map.of(),
                role.toString(),
                request.availability() == null
                    ? Availability.ACTIVE.toString()
                    : request.availability()),
            request.description(),
            new NodeStatus(NodeState.UNKNOWN, null, address),
            null);
    return manager
        .commands()
        .node(node, join, meta)
        .thenApply(
            commandResult -> {
              requireDone(commandResult);
              return new NodeJoinResponse(
                  node.value(),
                  cluster.id().value(),
                  role.toString(),
                  chain,
                  rootCertificate(),
                  // The leader comes first, because the node tries the managers in this order.
                  managers().stream()
                      .sorted(Comparator.comparing(each -> !each.leader()))
                      .map(ManagerAddress::address)
                      .toList());
            });
  }

  private static void requireDone(CommandResult commandResult) {
    switch (commandResult) {
      case CommandResult.Done done -> {}
      case CommandResult.Refused refused ->
          throw new ControlException(400, refused.why().message());
      case CommandResult.Unavailable unavailable ->
          throw new ControlException(503, unavailable.reason());
    }
  }

  @Override
  public CompletionStage<RenewalResponse> renew(NodeId node, RenewalRequest request) {
    Cluster cluster = cluster();
    NodeRole role = role(cluster, node);
    return certificateIssuer
        .sign(cluster, request.request(), new Identity(cluster.id(), node, role))
        .thenApply(chain -> new RenewalResponse(role.toString(), chain, rootCertificate()));
  }

  /** Renews this manager's own certificate without the leader, if it is still a manager. */
  public CompletionStage<RenewalResponse> renewOwnCertificate(NodeId self, RenewalRequest request) {
    Cluster cluster = cluster();
    NodeRole role = role(cluster, self);
    if (role != NodeRole.MANAGER) {
      throw new ControlException(409, "node " + self + " is not a manager");
    }
    return certificateIssuer
        .signOwn(cluster, request.request(), new Identity(cluster.id(), self, role))
        .thenApply(chain -> new RenewalResponse(role.toString(), chain, trustRoot(cluster)));
  }

  /** Certifies a node whose certificate is no longer valid, given its old key and a join token. */
  @Override
  public CompletionStage<RenewalResponse> readmit(RejoinRequest request, String remoteAddress) {
    Cluster cluster = cluster();
    Instant now = clock.instant();
    JoinTokenGrant grant = certificateIssuer.checkToken(cluster, request.token(), now);
    NodeId id = Readmission.verifiedNode(cluster, request);
    Node node = manager.view().current().node(id).map(Versioned::value).orElse(null);
    Readmission.requireMayRejoin(
        id, node, node == null ? NodeRole.WORKER : role(node), grant.role());
    Meta meta =
        new Meta(now, Principal.node(id), Cause.command(ids.next(), "join from " + remoteAddress));
    return renew(id, new RenewalRequest(request.request()))
        .thenCompose(
            renewed ->
                grant
                    .use(manager.commands(), id, meta)
                    .thenApply(
                        used -> {
                          LOG.info(
                              "node {} at {} got a new certificate for a join token",
                              id,
                              remoteAddress);
                          return renewed;
                        }));
  }
}
