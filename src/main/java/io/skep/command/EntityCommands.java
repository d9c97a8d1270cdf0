package io.skep.command;

import io.skep.command.admission.AdmissionRule;
import io.skep.command.admission.DataRules;
import io.skep.command.admission.DeploymentRules;
import io.skep.command.admission.ManagerRules;
import io.skep.command.admission.MoveRules;
import io.skep.command.admission.NetworkRules;
import io.skep.command.admission.Quorum;
import io.skep.command.admission.SecretConfigRules;
import io.skep.command.admission.ServiceRules;
import io.skep.command.admission.StorageFormatRules;
import io.skep.command.admission.SubscriptionRules;
import io.skep.command.admission.VolumeRules;
import io.skep.entity.CommandResult;
import io.skep.entity.access.AccessEvent;
import io.skep.entity.access.ContainerEntered;
import io.skep.entity.access.Policy;
import io.skep.entity.cluster.ClusterCommand;
import io.skep.entity.data.DataEvent;
import io.skep.entity.deployment.DeploymentCommand;
import io.skep.entity.move.MoveCommand;
import io.skep.entity.network.NetworkCommand;
import io.skep.entity.network.NetworkCommand.AttachContainer;
import io.skep.entity.network.NetworkCommand.ObserveContainer;
import io.skep.entity.node.NodeCommand;
import io.skep.entity.payload.PayloadCommand;
import io.skep.entity.refusal.CommandRefused;
import io.skep.entity.request.RequestCommand;
import io.skep.entity.request.RequestServed;
import io.skep.entity.retention.HistoryEvent;
import io.skep.entity.retention.HistoryRemoved;
import io.skep.entity.service.ServiceCommand;
import io.skep.entity.subscription.SubscriptionCommand;
import io.skep.entity.subscription.SubscriptionCommand.Acknowledge;
import io.skep.entity.task.TaskCommand;
import io.skep.entity.volume.VolumeCommand;
import io.skep.model.ConfigId;
import io.skep.model.DeploymentId;
import io.skep.model.EntityKind;
import io.skep.model.Feature;
import io.skep.model.Meta;
import io.skep.model.MoveId;
import io.skep.model.NetworkId;
import io.skep.model.NodeId;
import io.skep.model.Rejection;
import io.skep.model.SecretId;
import io.skep.model.ServiceId;
import io.skep.model.SubscriptionId;
import io.skep.model.TaskId;
import io.skep.model.VolumeId;
import io.skep.state.LiveView;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Sends commands to entities (the event-sourced actors of the swarm's objects) through the {@link
 * EntityRouter} of this leader. A result arrives once the <i>view</i> (this manager's copy of the
 * swarm state) shows the command's events.
 *
 * <p>A command that depends on other objects, such as on a name or a port being free, goes through
 * {@link AdmissionControl}, and holds its locks until its outcome is known, even after a timeout.
 */
public final class EntityCommands implements Commands {
  private static final String SWARM_ID = "swarm";

  private final ActorRef<EntityRouter.Message> router;
  private final CreationFastPath creationFastPath; // creates a service without its actor
  private final PendingResults pendingResults;
  private final CommandContext commandContext;
  private final Quorum quorum; // tells whether a majority of managers responds
  private final AdmissionControl admission;
  private final Quota quota;
  private final AddressReservations addresses;
  private final Acknowledgements acknowledgements; // batches event subscribers' acks
  private final UnaryOperator<CompletableFuture<CommandResult>> timeoutPolicy;

  private EntityCommands(
      ActorRef<EntityRouter.Message> router,
      CreationFastPath creationFastPath,
      PendingResults pendingResults,
      CommandContext commandContext,
      Quorum quorum,
      AdmissionControl admission,
      Quota quota,
      AddressReservations addresses,
      Acknowledgements acknowledgements,
      UnaryOperator<CompletableFuture<CommandResult>> timeoutPolicy) {
    this.router = router;
    this.creationFastPath = creationFastPath;
    this.pendingResults = pendingResults;
    this.commandContext = commandContext;
    this.quorum = quorum;
    this.admission = admission;
    this.quota = quota;
    this.addresses = addresses;
    this.acknowledgements = acknowledgements;
    this.timeoutPolicy = timeoutPolicy;
  }

  /**
   * Creates an instance whose commands never time out. Controllers that derive the next command
   * from the view need this: a timed-out command could still be executed in addition to the one
   * that replaced it. Beyond {@code maxWaiting} commands that wait for one lock, further ones fail.
   * {@code pendingResults} are completed when the router stops.
   */
  public static EntityCommands withoutTimeout(
      ActorRef<EntityRouter.Message> router,
      CreationFastPath creationFastPath,
      PendingResults pendingResults,
      CommandContext commandContext,
      Quorum quorum,
      int maxWaiting) {
    AdmissionControl admission =
        new AdmissionControl(commandContext, maxWaiting, ForkJoinPool.commonPool());
    return new EntityCommands(
        router,
        creationFastPath,
        pendingResults,
        commandContext,
        quorum,
        admission,
        new Quota(commandContext.limits(), commandContext.view()::current),
        new AddressReservations(),
        new Acknowledgements(Acknowledgements.Limits.DEFAULT),
        outcome -> outcome);
  }

  /** Returns a variant whose commands time out as unavailable; they may still be executed. */
  public EntityCommands withTimeout(Duration timeout) {
    ResultTimeouts<CommandResult> timeouts =
        new ResultTimeouts<>(
            timeout,
            () ->
                new CommandResult.Unavailable(
                    "no answer within " + timeout.toMillis() + " ms; it may still be carried out"));
    return new EntityCommands(
        router,
        creationFastPath,
        pendingResults,
        commandContext,
        quorum,
        admission,
        quota,
        addresses,
        acknowledgements,
        timeouts::withTimeout);
  }

  @Override
  public CompletionStage<CommandResult> cluster(ClusterCommand command, Meta meta) {
    return route(EntityKind.SWARM, SWARM_ID, command, meta);
  }

  @Override
  public CompletionStage<CommandResult> node(NodeId id, NodeCommand command, Meta meta) {
    AdmissionRule rule = ManagerRules.of(commandContext.view().current(), id, command, quorum);
    return admitAndSend(rule, EntityKind.NODE, id.value(), command, meta);
  }

  @Override
  public CompletionStage<CommandResult> service(ServiceId id, ServiceCommand command, Meta meta) {
    AdmissionRule rule = ServiceRules.of(view(), id, command);
    return admit(
        rule,
        EntityKind.SERVICE,
        id.value(),
        command,
        () ->
            addresses.allocateForService(
                this::view,
                id,
                command,
                ServiceRules.specAfter(view(), id, command),
                meta.time(),
                prepared ->
                    sendAndAwaitView(
                        EntityKind.SERVICE,
                        id.value(),
                        ServiceRules.forStorageFormat(view(), prepared),
                        meta)));
  }

  @Override
  public CompletionStage<CommandResult> secret(SecretId id, PayloadCommand command, Meta meta) {
    return admitAndSend(
        SecretConfigRules.of(id, command), EntityKind.SECRET, id.value(), command, meta);
  }

  @Override
  public CompletionStage<CommandResult> config(ConfigId id, PayloadCommand command, Meta meta) {
    return admitAndSend(
        SecretConfigRules.of(id, command), EntityKind.CONFIG, id.value(), command, meta);
  }

  @Override
  public CompletionStage<CommandResult> network(NetworkId id, NetworkCommand command, Meta meta) {
    AdmissionRule rule = NetworkRules.of(view(), id, command);
    if (command instanceof ObserveContainer) {
      return ifSupported(
          Feature.CONTAINER_NAMES,
          () -> admitAndSend(rule, EntityKind.NETWORK, id.value(), command, meta));
    }
    return admit(
        rule,
        EntityKind.NETWORK,
        id.value(),
        command,
        () ->
            command instanceof AttachContainer attach
                ? addresses.allocateForContainer(
                    this::view,
                    id,
                    attach,
                    meta.time(),
                    prepared -> sendAndAwaitView(EntityKind.NETWORK, id.value(), prepared, meta))
                : sendAndAwaitView(
                    EntityKind.NETWORK,
                    id.value(),
                    AddressReservations.allocateForNetwork(view(), command),
                    meta));
  }

  @Override
  public CompletionStage<CommandResult> volume(VolumeId id, VolumeCommand command, Meta meta) {
    return admitAndSend(VolumeRules.of(id, command), EntityKind.VOLUME, id.value(), command, meta);
  }

  @Override
  public CompletionStage<CommandResult> subscription(
      SubscriptionId id, SubscriptionCommand command, Meta meta) {
    return command instanceof Acknowledge acknowledge
        ? applyTimeout(
            acknowledgements.acknowledge(
                id,
                acknowledge,
                prepared -> sendAndAwaitView(EntityKind.SUBSCRIPTION, id.value(), prepared, meta)))
        : admitAndSend(
            SubscriptionRules.of(id, command), EntityKind.SUBSCRIPTION, id.value(), command, meta);
  }

  @Override
  public long highestUnstoredAck(SubscriptionId id) {
    return acknowledgements.highestUnwritten(id);
  }

  @Override
  public CompletionStage<CommandResult> move(MoveId id, MoveCommand command, Meta meta) {
    return admitAndSend(MoveRules.of(id, command), EntityKind.MOVE, id.value(), command, meta);
  }

  @Override
  public CompletionStage<CommandResult> deployment(
      DeploymentId id, DeploymentCommand command, Meta meta) {
    return admitAndSend(
        DeploymentRules.of(id, command), EntityKind.DEPLOYMENT, id.value(), command, meta);
  }

  @Override
  public CompletionStage<CommandResult> recordVolumeData(String id, DataEvent event, Meta meta) {
    return admitAndSend(DataRules.of(event), EntityKind.DATA, id, event, meta);
  }

  private SwarmView view() {
    return commandContext.view().current();
  }

  private CompletionStage<CommandResult> admitAndSend(
      AdmissionRule rule, EntityKind kind, String id, Object command, Meta meta) {
    return admit(rule, kind, id, command, () -> sendAndAwaitView(kind, id, command, meta));
  }

  private CompletionStage<CommandResult> admit(
      AdmissionRule rule,
      EntityKind kind,
      String id,
      Object command,
      Supplier<CompletableFuture<CommandResult>> send) {
    return applyTimeout(quota.admit(kind, id, command, () -> admission.decide(rule, send)));
  }

  @Override
  public CompletionStage<CommandResult> task(TaskId id, TaskCommand command, Meta meta) {
    return applyTimeout(
        addresses.allocateForTask(
            this::view,
            id,
            command,
            meta.time(),
            prepared -> sendAndAwaitView(EntityKind.TASK, id.value(), prepared, meta)));
  }

  @Override
  public CompletionStage<CommandResult> idempotentRequest(
      String id, RequestCommand command, Meta meta) {
    return command instanceof RequestServed
        ? ifSupported(Feature.REQUEST_RECORDS, () -> route(EntityKind.REQUEST, id, command, meta))
        : route(EntityKind.REQUEST, id, command, meta);
  }

  @Override
  public CompletionStage<CommandResult> recordRefusal(
      String requestId, CommandRefused refused, Meta meta) {
    return route(EntityKind.REFUSAL, requestId, refused, meta);
  }

  @Override
  public CompletionStage<CommandResult> recordRetention(HistoryEvent event, Meta meta) {
    return event instanceof HistoryRemoved // erases event content; the other events archive it
        ? route(EntityKind.HISTORY, event.entityId(), event, meta)
        : ifSupported(
            Feature.ARCHIVE, () -> route(EntityKind.HISTORY, event.entityId(), event, meta));
  }

  @Override
  public CompletionStage<CommandResult> changeAccess(AccessEvent change, Meta meta) {
    return ifSupported(
        AccessEvent.featureOf(change), () -> route(EntityKind.ACCESS, Policy.ID, change, meta));
  }

  @Override
  public CompletionStage<CommandResult> recordExec(String id, ContainerEntered entered, Meta meta) {
    return ifSupported(Feature.EXEC_RECORDS, () -> route(EntityKind.EXEC, id, entered, meta));
  }

  /** Refuses the command if a manager of an earlier release could not read its events. */
  private CompletionStage<CommandResult> ifSupported(
      Feature feature, Supplier<CompletionStage<CommandResult>> command) {
    return view().supports(feature)
        ? command.get()
        : CompletableFuture.completedFuture(
            new CommandResult.Refused(feature.unsupportedRejection()));
  }

  private CompletionStage<CommandResult> route(
      EntityKind kind, String id, Object command, Meta meta) {
    return applyTimeout(
        quota.admit(kind, id, command, () -> sendAndAwaitView(kind, id, command, meta)));
  }

  /** Sends the command; completes once the view holds the outcome, without a timeout. */
  private CompletableFuture<CommandResult> sendAndAwaitView(
      EntityKind kind, String id, Object command, Meta meta) {
    Optional<Rejection> tooNew = StorageFormatRules.check(view(), command);
    if (tooNew.isPresent()) {
      return CompletableFuture.completedFuture(new CommandResult.Refused(tooNew.get()));
    }
    CompletableFuture<CommandResult> result = pendingResults.register();
    EntityRouter.RoutedCommand route =
        new EntityRouter.RoutedCommand(
            kind, id, command, commandContext.addClockOffset().apply(meta), result);
    if (!creationFastPath.tryCreate(view(), route)) {
      router.tell(route);
    }
    // The callbacks of a service command only pass the result on, so they need no thread pool.
    LiveView.CompletionThread completionThread =
        kind == EntityKind.SERVICE
            ? LiveView.CompletionThread.VIEW_UPDATER
            : LiveView.CompletionThread.POOL;
    return result
        .thenCompose(
            commandResult ->
                mayHaveWritten(commandResult)
                    ? commandContext
                        .view()
                        .whenReached(commandContext.commitIndex().getAsLong(), completionThread)
                        .thenApply(now -> commandResult)
                    : CompletableFuture.completedFuture(commandResult))
        .exceptionally(
            failure -> new CommandResult.Unavailable(String.valueOf(failure.getMessage())));
  }

  /** An unavailable command may have written events too, because its outcome is unknown. */
  private static boolean mayHaveWritten(CommandResult commandResult) {
    return commandResult instanceof CommandResult.Unavailable
        || (commandResult instanceof CommandResult.Done done && done.changed());
  }

  private CompletionStage<CommandResult> applyTimeout(CompletableFuture<CommandResult> outcome) {
    return timeoutPolicy.apply(outcome);
  }
}
