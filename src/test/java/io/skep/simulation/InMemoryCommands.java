package io.skep.simulation;

import io.skep.command.AddressReservations;
import io.skep.command.Commands;
import io.skep.command.admission.AdmissionRule;
import io.skep.command.admission.DataRules;
import io.skep.command.admission.DeploymentRules;
import io.skep.command.admission.ManagerRules;
import io.skep.command.admission.MoveRules;
import io.skep.command.admission.NetworkRules;
import io.skep.command.admission.Quorum;
import io.skep.command.admission.SecretConfigRules;
import io.skep.command.admission.ServiceRules;
import io.skep.command.admission.SubscriptionRules;
import io.skep.command.admission.VolumeRules;
import io.skep.entity.CommandResult;
import io.skep.entity.Decider;
import io.skep.entity.SingleEventDecider;
import io.skep.entity.access.AccessEvent;
import io.skep.entity.access.ContainerEntered;
import io.skep.entity.access.PolicyDecider;
import io.skep.entity.cluster.Cluster;
import io.skep.entity.cluster.ClusterCommand;
import io.skep.entity.cluster.ClusterDecider;
import io.skep.entity.cluster.ClusterEvent;
import io.skep.entity.config.ConfigDecider;
import io.skep.entity.data.DataEvent;
import io.skep.entity.deployment.DeploymentCommand;
import io.skep.entity.deployment.DeploymentDecider;
import io.skep.entity.move.MoveCommand;
import io.skep.entity.move.MoveDecider;
import io.skep.entity.network.NetworkCommand;
import io.skep.entity.network.NetworkDecider;
import io.skep.entity.node.Node;
import io.skep.entity.node.NodeCommand;
import io.skep.entity.node.NodeDecider;
import io.skep.entity.node.NodeEvent;
import io.skep.entity.payload.PayloadCommand;
import io.skep.entity.refusal.CommandRefused;
import io.skep.entity.request.RequestCommand;
import io.skep.entity.request.RequestDecider;
import io.skep.entity.retention.HistoryEvent;
import io.skep.entity.retention.RetentionDecider;
import io.skep.entity.secret.SecretDecider;
import io.skep.entity.service.ServiceCommand;
import io.skep.entity.service.ServiceDecider;
import io.skep.entity.subscription.SubscriptionCommand;
import io.skep.entity.subscription.SubscriptionDecider;
import io.skep.entity.task.TaskCommand;
import io.skep.entity.task.TaskDecider;
import io.skep.entity.volume.VolumeCommand;
import io.skep.entity.volume.VolumeDecider;
import io.skep.model.ConfigId;
import io.skep.model.Decision;
import io.skep.model.DeploymentId;
import io.skep.model.Meta;
import io.skep.model.MoveId;
import io.skep.model.NetworkId;
import io.skep.model.NodeId;
import io.skep.model.Recorded;
import io.skep.model.SecretId;
import io.skep.model.ServiceId;
import io.skep.model.SubscriptionId;
import io.skep.model.TaskId;
import io.skep.model.VolumeId;
import io.skep.state.LiveView;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Entities without a journal: decides on commands at once, keeps the log in a list, and feeds the
 * view.
 */
public class InMemoryCommands implements Commands {
  private final Map<String, Object> states = new HashMap<>();
  private final List<LoggedEvent> log = new ArrayList<>();
  private final LiveView view;
  private @Nullable AddressReservations addresses;
  private UnaryOperator<Meta> stamp = UnaryOperator.identity();

  /** Creates it for this view. */
  public InMemoryCommands(LiveView view) {
    this.view = view;
  }

  /** Gives services and tasks their addresses, as a leader does. */
  void allocateAddresses() {
    addresses = new AddressReservations();
  }

  /** Has the metadata of all commands completed, as a leader does. */
  void stampBy(UnaryOperator<Meta> leader) {
    stamp = leader;
  }

  /** Returns all events. */
  public synchronized List<LoggedEvent> log() {
    return List.copyOf(log);
  }

  /** Returns the last event; the log must not be empty. */
  public synchronized LoggedEvent last() {
    return log.getLast();
  }

  /** Returns the length of the log. */
  public synchronized int size() {
    return log.size();
  }

  @Override
  public CompletionStage<CommandResult> cluster(ClusterCommand command, Meta meta) {
    return decide("swarm|swarm", new ClusterDecider(), command, meta);
  }

  @Override
  public CompletionStage<CommandResult> node(NodeId id, NodeCommand command, Meta meta) {
    return judged(
        ManagerRules.of(view.current(), id, command, quorum()),
        () -> decide("node|" + id, new NodeDecider(id.value()), command, meta));
  }

  @Override
  public CompletionStage<CommandResult> service(ServiceId id, ServiceCommand command, Meta meta) {
    SwarmView now = view.current();
    ServiceCommand allowed =
        now.cluster() == null ? command : ServiceRules.forStorageFormat(now, command);
    Function<ServiceCommand, CompletableFuture<CommandResult>> entity =
        it ->
            decide("service|" + id, new ServiceDecider(id.value()), it, meta).toCompletableFuture();
    return judged(
        ServiceRules.of(now, id, command),
        () ->
            addresses == null
                ? entity.apply(allowed)
                : addresses.allocateForService(
                    view::current,
                    id,
                    allowed,
                    ServiceRules.specAfter(now, id, allowed),
                    meta.time(),
                    entity));
  }

  @Override
  public CompletionStage<CommandResult> task(TaskId id, TaskCommand command, Meta meta) {
    Function<TaskCommand, CompletableFuture<CommandResult>> entity =
        it -> decide("task|" + id, new TaskDecider(id.value()), it, meta).toCompletableFuture();
    return addresses == null
        ? entity.apply(command)
        : addresses.allocateForTask(view::current, id, command, meta.time(), entity);
  }

  @Override
  public CompletionStage<CommandResult> secret(SecretId id, PayloadCommand command, Meta meta) {
    return judged(
        SecretConfigRules.of(id, command),
        () -> decide("secret|" + id, new SecretDecider(id.value()), command, meta));
  }

  @Override
  public CompletionStage<CommandResult> config(ConfigId id, PayloadCommand command, Meta meta) {
    return judged(
        SecretConfigRules.of(id, command),
        () -> decide("config|" + id, new ConfigDecider(id.value()), command, meta));
  }

  @Override
  public CompletionStage<CommandResult> network(NetworkId id, NetworkCommand command, Meta meta) {
    return judged(
        NetworkRules.of(view.current(), id, command),
        () -> decide("network|" + id, new NetworkDecider(id.value()), command, meta));
  }

  @Override
  public CompletionStage<CommandResult> volume(VolumeId id, VolumeCommand command, Meta meta) {
    return judged(
        VolumeRules.of(id, command),
        () -> decide("volume|" + id, new VolumeDecider(id.value()), command, meta));
  }

  @Override
  public CompletionStage<CommandResult> subscription(
      SubscriptionId id, SubscriptionCommand command, Meta meta) {
    return judged(
        SubscriptionRules.of(id, command),
        () -> decide("subscription|" + id, new SubscriptionDecider(id.value()), command, meta));
  }

  @Override
  public long highestUnstoredAck(SubscriptionId id) {
    return 0;
  }

  @Override
  public CompletionStage<CommandResult> move(MoveId id, MoveCommand command, Meta meta) {
    return judged(
        MoveRules.of(id, command),
        () -> decide("move|" + id, new MoveDecider(id.value()), command, meta));
  }

  @Override
  public CompletionStage<CommandResult> deployment(
      DeploymentId id, DeploymentCommand command, Meta meta) {
    return judged(
        DeploymentRules.of(id, command),
        () -> decide("deployment|" + id, new DeploymentDecider(id.value()), command, meta));
  }

  /** Returns a quorum in which all managers respond. */
  Quorum quorum() {
    return managers -> true;
  }

  /** Checks the admission rules, and then asks the entity. */
  CompletionStage<CommandResult> judged(
      AdmissionRule rule, Supplier<CompletionStage<CommandResult>> entity) {
    return rule.check(view.current())
        .<CompletionStage<CommandResult>>map(
            why -> CompletableFuture.completedFuture(new CommandResult.Refused(why)))
        .orElseGet(entity);
  }

  @Override
  public CompletionStage<CommandResult> idempotentRequest(
      String id, RequestCommand command, Meta meta) {
    return decide("request|" + id, new RequestDecider(), command, meta);
  }

  @Override
  public CompletionStage<CommandResult> recordRefusal(
      String requestId, CommandRefused refused, Meta meta) {
    return CompletableFuture.completedFuture(new CommandResult.Done(false));
  }

  @Override
  public CompletionStage<CommandResult> recordRetention(HistoryEvent event, Meta meta) {
    return decide("history|" + event.entityId(), new RetentionDecider(), event, meta);
  }

  /** Stores an event of the swarm or a node that was decided elsewhere. */
  synchronized void append(LoggedEvent logged) {
    String id = logged.persistenceId();
    Meta meta = logged.recorded().meta();
    switch (logged.recorded().event()) {
      case ClusterEvent event -> store(id, new ClusterDecider(), cluster(), List.of(event), meta);
      case NodeEvent event ->
          store(id, new NodeDecider(logged.id()), (Node) states.get(id), List.of(event), meta);
      default -> throw new IllegalArgumentException("not of the swarm or a node: " + logged);
    }
  }

  /** Returns the state of the cluster object, if there is one. */
  public synchronized @Nullable Cluster cluster() {
    return (Cluster) states.get("swarm|swarm");
  }

  @SuppressWarnings("unchecked") // each state is stored under its own kind
  private synchronized <C, E, S> CompletionStage<CommandResult> decide(
      String id, Decider<C, E, S> decider, C command, Meta meta) {
    S state = (S) states.get(id);
    return CompletableFuture.completedFuture(
        switch (decider.decide(state, command)) {
          case Decision.Accepted<E> accepted ->
              store(id, decider, state, accepted.events(), stamp.apply(meta));
          case Decision.Refused<E> refused -> new CommandResult.Refused(refused.rejection());
        });
  }

  private <C, E, S> CommandResult store(
      String id, Decider<C, E, S> decider, @Nullable S before, List<E> events, Meta meta) {
    List<LoggedEvent> logged = new ArrayList<>();
    S state = before;
    for (E event : events) {
      state = decider.apply(state, event, meta);
      logged.add(new LoggedEvent(log.size() + logged.size() + 1L, id, new Recorded<>(meta, event)));
    }
    if (state != null) {
      states.put(id, state);
    }
    log.addAll(logged);
    view.feed(logged);
    return new CommandResult.Done(!events.isEmpty());
  }

  @Override
  public CompletionStage<CommandResult> changeAccess(AccessEvent change, Meta meta) {
    return decide("access|policy", new PolicyDecider(), change, meta);
  }

  @Override
  public CompletionStage<CommandResult> recordExec(String id, ContainerEntered entered, Meta meta) {
    return decide("exec|" + id, new SingleEventDecider<ContainerEntered>(), entered, meta);
  }

  @Override
  public CompletionStage<CommandResult> recordVolumeData(String id, DataEvent event, Meta meta) {
    return judged(
        DataRules.of(event), () -> decide("data|" + id, new SingleEventDecider<>(), event, meta));
  }
}
