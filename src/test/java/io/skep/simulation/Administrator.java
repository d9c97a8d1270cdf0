package io.skep.simulation;

import io.skep.access.Action;
import io.skep.access.Kind;
import io.skep.access.Verb;
import io.skep.command.Commands;
import io.skep.entity.access.AccessEvent;
import io.skep.entity.access.ContainerEntered;
import io.skep.entity.cluster.Branch;
import io.skep.entity.cluster.ClusterCommand;
import io.skep.entity.cluster.ClusterEvent;
import io.skep.entity.network.NetworkCommand;
import io.skep.entity.payload.PayloadCommand;
import io.skep.entity.request.Answer;
import io.skep.entity.request.RequestCommand;
import io.skep.entity.request.RequestServed;
import io.skep.entity.subscription.EventSelection;
import io.skep.entity.subscription.SubscriptionCommand;
import io.skep.entity.subscription.SubscriptionSpec;
import io.skep.model.ClusterId;
import io.skep.model.ConfigId;
import io.skep.model.Meta;
import io.skep.model.NetworkId;
import io.skep.model.NodeId;
import io.skep.model.Release;
import io.skep.model.Sealed;
import io.skep.model.SealedBytes;
import io.skep.model.SecretId;
import io.skep.model.SubscriptionId;
import io.skep.model.address.ContainerEndpoint;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.PayloadSpec;
import io.skep.model.spec.node.TlsInfo;
import io.skep.model.spec.swarm.OrchestrationConfig;
import io.skep.model.spec.swarm.SwarmSpec;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** A user who gives the commands that concern neither services nor nodes. */
final class Administrator {
  private static final Sealed SEALED = new Sealed("sealed");

  private final SimulatedSwarm swarm;
  private final Commands commands;
  private final Chance chance;

  Administrator(SimulatedSwarm swarm) {
    this.swarm = swarm;
    this.commands = swarm.users();
    this.chance = swarm.chance();
  }

  /** Creates the swarm, as the release with this format did. */
  void initialize(int format) {
    commands.cluster(initialization(swarm.newId(), format), swarm.user());
  }

  static ClusterCommand initialization(String id, int format) {
    return new ClusterCommand.InitializeSwarm(
        new ClusterEvent.SwarmInitialized(
            new ClusterId(id),
            spec(5),
            new TlsInfo("root", "issuer", "key"),
            SEALED,
            SEALED,
            SEALED,
            List.of("10.0.0.0/8"),
            24,
            4789,
            format));
  }

  private static SwarmSpec spec(long history) {
    return new SwarmSpec(
        "default", Map.of(), new OrchestrationConfig(history), null, null, null, null, null);
  }

  void finishUpgrade() {
    commands.cluster(new ClusterCommand.FinishUpgrade(Release.CURRENT.format()), swarm.user());
  }

  /** Chooses the defaults of the release with this format. */
  void adoptDefaults(int format) {
    commands.cluster(new ClusterCommand.AdoptDefaults(format), swarm.user());
  }

  /** Gives a few commands about one subject; the swarm may go on between them. */
  void act() {
    chance
        .<Runnable>any(
            this::limitHistory,
            this::branch,
            this::joinPass,
            this::payload,
            this::network,
            this::subscription,
            this::request,
            this::access)
        .run();
  }

  private Meta user() {
    swarm.run(chance.millis(50));
    return swarm.user();
  }

  /** With a short history, automation cannot learn from ended tasks what has run. */
  void limitHistory() {
    long revision = swarm.view().cluster().value().revision();
    commands.cluster(
        new ClusterCommand.UpdateSwarm(
            spec(chance.any(0, 1, 2, 5)), revision, null, null, null, null),
        user());
  }

  private void branch() {
    Branch branch = new Branch(swarm.newId(), swarm.view().index(), false);
    commands.cluster(new ClusterCommand.StartBranch(branch), user());
  }

  private void joinPass() {
    String id = swarm.newId();
    Instant now = swarm.clock().instant();
    var pass = new ClusterEvent.JoinPassIssued(id, "worker", id, now.plusSeconds(60), 2);
    commands.cluster(new ClusterCommand.IssueJoinPass(pass, now), user());
    commands.cluster(new ClusterCommand.UseJoinPass(id, new NodeId(swarm.newId()), now), user());
    commands.cluster(new ClusterCommand.RevokeJoinPass(id), user());
  }

  private void payload() {
    String id = swarm.newId();
    boolean secret = chance.half();
    PayloadSpec spec = new PayloadSpec(id, Map.of(), null, null);
    for (PayloadCommand command :
        List.of(
            new PayloadCommand.CreatePayload(spec, new SealedBytes(new byte[] {1})),
            new PayloadCommand.UpdatePayload(spec.withLabels(Map.of("team", "a")), 1),
            new PayloadCommand.RemovePayload())) {
      if (secret) {
        commands.secret(new SecretId(id), command, user());
      } else {
        commands.config(new ConfigId(id), command, user());
      }
    }
  }

  private void network() {
    NetworkId id = new NetworkId(swarm.newId());
    NetworkSpec spec =
        new NetworkSpec(
            id.value(),
            Map.of(),
            "overlay",
            null,
            false,
            true,
            false,
            false,
            null,
            null,
            List.of(),
            false,
            null);
    var endpoint =
        new ContainerEndpoint(
            "c1", swarm.nodes().getFirst().id(), "shell", List.of(), "10.0.1.9/24");
    commands.network(id, new NetworkCommand.CreateNetwork(spec), user());
    commands.network(id, new NetworkCommand.AttachContainer(endpoint), user());
    commands.network(id, new NetworkCommand.DetachContainer("c1"), user());
    commands.network(id, new NetworkCommand.RemoveNetwork(), user());
  }

  private void subscription() {
    SubscriptionId id = new SubscriptionId(swarm.newId());
    var spec =
        new SubscriptionSpec(
            id.value(),
            new EventSelection(null, null, null, false),
            new SubscriptionSpec.Webhook("http://hooks.invalid/", 1));
    commands.subscription(id, new SubscriptionCommand.CreateSubscription(spec, 0, null), user());
    commands.subscription(id, new SubscriptionCommand.Acknowledge(1, true), user());
    commands.subscription(id, new SubscriptionCommand.Redeliver(), user());
    commands.subscription(id, new SubscriptionCommand.RemoveSubscription(), user());
  }

  private void request() {
    String id = swarm.newId();
    commands.idempotentRequest(id, new RequestCommand.BeginRequest(SEALED, Instant.EPOCH), user());
    commands.idempotentRequest(
        id, new RequestCommand.AnswerRequest(new Answer(200, null, "")), user());
    commands.recordExec(id, new ContainerEntered("exec", "c1", "web", List.of("sh")), user());
    commands.idempotentRequest(
        "served" + id,
        new RequestServed(
            "stop", "container", "c1", "", "", "", "", List.of(), "n1", Instant.EPOCH, 204, null),
        user());
  }

  private void access() {
    String id = swarm.newId();
    Instant now = swarm.clock().instant();
    List<Action> actions = List.of(new Action(Verb.DELETE, Kind.SERVICE));
    for (AccessEvent change :
        List.of(
            new AccessEvent.AccessEnabled("ca", SEALED),
            new AccessEvent.ClientCaReplaced("next", SEALED),
            new AccessEvent.RoleDefined("team", List.of("read:service")),
            new AccessEvent.RolesGranted("alice", List.of("team")),
            new AccessEvent.CredentialIssued(id, "alice", "token", id, now.plusSeconds(60)),
            new AccessEvent.CredentialRevoked(id),
            new AccessEvent.ProtectionChanged(List.of("delete:service")),
            new AccessEvent.ApprovalRequested(id, "alice", "remove a service", actions, now),
            new AccessEvent.RequestApproved(id, "bob", now),
            new AccessEvent.ApprovalUsed(id, id, now),
            new AccessEvent.ApprovalReturned(id, id),
            new AccessEvent.ApprovalWithdrawn(id, "bob", now),
            new AccessEvent.ApprovalRequested(id, "alice", "remove a service", actions, now),
            new AccessEvent.RequestRejected(id, "bob", "not today", now))) {
      commands.changeAccess(change, user());
    }
  }
}
