package io.skep.journal;

import io.skep.entity.access.AccessEvent;
import io.skep.entity.access.ContainerEntered;
import io.skep.entity.cluster.ClusterEvent;
import io.skep.entity.config.ConfigEvent;
import io.skep.entity.data.DataEvent;
import io.skep.entity.deployment.DeploymentEvent;
import io.skep.entity.move.MoveEvent;
import io.skep.entity.network.NetworkEvent;
import io.skep.entity.node.NodeEvent;
import io.skep.entity.refusal.CommandRefused;
import io.skep.entity.request.RequestEvent;
import io.skep.entity.request.RequestServed;
import io.skep.entity.retention.HistoryArchived;
import io.skep.entity.retention.HistoryRemoved;
import io.skep.entity.retention.StateRecorded;
import io.skep.entity.secret.SecretEvent;
import io.skep.entity.service.ServiceEvent;
import io.skep.entity.subscription.SubscriptionEvent;
import io.skep.entity.task.TaskEvent;
import io.skep.entity.volume.VolumeEvent;
import io.skep.model.EntityKind;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Maps the types of events to the names and versions under which they are stored. A name never
 * changes, even if its class is renamed or moved. The version is incremented when the stored format
 * changes in more than an optional field; {@link EventMigrations} then converts older versions.
 */
final class EventManifests {
  private static final Map<Class<?>, Manifest> BY_CLASS =
      Arrays.stream(EntityKind.values())
          .flatMap(EventManifests::ofKind)
          .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));

  private static final Map<String, Class<?>> BY_NAME =
      BY_CLASS.entrySet().stream()
          .collect(
              Collectors.toUnmodifiableMap(known -> known.getValue().name(), Map.Entry::getKey));

  private EventManifests() {}

  /** The name and version (from 1) of a stored format, written as {@code name/version}. */
  record Manifest(String name, int version) {
    static Manifest parse(String text) {
      int slash = text.lastIndexOf('/');
      if (slash < 1) {
        throw new IllegalArgumentException("manifest: " + text + " (expected: name/version)");
      }
      return new Manifest(text.substring(0, slash), Integer.parseInt(text.substring(slash + 1)));
    }

    @Override
    public String toString() {
      return name + "/" + version;
    }
  }

  static Map<String, Class<?>> typesByName() {
    return BY_NAME;
  }

  static Manifest of(Class<?> type) {
    return require(BY_CLASS.get(type), type.getName(), "a type of the table in EventManifests");
  }

  static Class<?> typeOf(String name) {
    return require(BY_NAME.get(name), name, "a name of the table in EventManifests");
  }

  private static <T> T require(@Nullable T found, String key, String expected) {
    if (found == null) {
      throw new IllegalArgumentException("event: " + key + " (expected: " + expected + ")");
    }
    return found;
  }

  /** Lists a kind's event types. TERM (a Raft term) has none: the journal serializes its event. */
  static Stream<Map.Entry<Class<?>, Manifest>> ofKind(EntityKind kind) {
    return switch (kind) {
      case SWARM ->
          Stream.of(
              entry(ClusterEvent.SwarmInitialized.class, "swarm-initialized", 1),
              entry(ClusterEvent.SwarmUpdated.class, "swarm-updated", 1),
              entry(ClusterEvent.JoinTokensRotated.class, "join-tokens-rotated", 1),
              entry(ClusterEvent.UnlockKeyChanged.class, "unlock-key-changed", 1),
              entry(ClusterEvent.RootRotationStarted.class, "root-rotation-started", 1),
              entry(ClusterEvent.RootRotationFinished.class, "root-rotation-finished", 1),
              // The root CA stays; cancels any rotation.
              entry(ClusterEvent.RootKept.class, "root-kept", 1),
              // A join pass is a token with limited lifetime and uses.
              entry(ClusterEvent.JoinPassIssued.class, "join-pass-issued", 1),
              entry(ClusterEvent.JoinPassUsed.class, "join-pass-used", 1),
              entry(ClusterEvent.JoinPassRevoked.class, "join-pass-revoked", 1),
              entry(ClusterEvent.UpgradeFinished.class, "upgrade-finished", 1),
              // An operator chose a newer release's default settings.
              entry(ClusterEvent.DefaultsAdopted.class, "defaults-adopted", 1));
      case NODE ->
          Stream.of(
              entry(NodeEvent.NodeJoined.class, "node-joined", 1),
              entry(NodeEvent.NodeDescribed.class, "node-described", 1),
              entry(NodeEvent.NodeStatusChanged.class, "node-status-changed", 1),
              entry(NodeEvent.ManagerStatusChanged.class, "manager-status-changed", 1),
              entry(NodeEvent.NodeUpdated.class, "node-updated", 1),
              entry(NodeEvent.NodeConditionsChanged.class, "node-conditions-changed", 1),
              entry(NodeEvent.NetworksRepaired.class, "networks-repaired", 1),
              entry(NodeEvent.NodeRemoved.class, "node-removed", 1));
      case SERVICE ->
          Stream.of(
              entry(ServiceEvent.ServiceCreated.class, "service-created", 1),
              entry(ServiceEvent.ServiceUpdated.class, "service-updated", 1),
              entry(ServiceEvent.ServiceRolledBack.class, "service-rolled-back", 1),
              entry(ServiceEvent.CanariesPromoted.class, "canaries-promoted", 1),
              entry(ServiceEvent.UpdateStatusChanged.class, "update-status-changed", 1),
              entry(ServiceEvent.ServiceRemoved.class, "service-removed", 1));
      case TASK ->
          Stream.of(
              entry(TaskEvent.TaskCreated.class, "task-created", 1),
              entry(TaskEvent.TaskAssigned.class, "task-assigned", 1),
              entry(TaskEvent.TaskStatusChanged.class, "task-status-changed", 1),
              entry(TaskEvent.TaskDesired.class, "task-desired", 1), // A new desired state.
              entry(TaskEvent.TaskRemoved.class, "task-removed", 1));
      case SECRET ->
          Stream.of(
              entry(SecretEvent.SecretCreated.class, "secret-created", 1),
              entry(SecretEvent.SecretUpdated.class, "secret-updated", 1),
              entry(SecretEvent.SecretRemoved.class, "secret-removed", 1));
      case CONFIG ->
          Stream.of(
              entry(ConfigEvent.ConfigCreated.class, "config-created", 1),
              entry(ConfigEvent.ConfigUpdated.class, "config-updated", 1),
              entry(ConfigEvent.ConfigRemoved.class, "config-removed", 1));
      case NETWORK ->
          Stream.of(
              entry(NetworkEvent.NetworkCreated.class, "network-created", 1),
              entry(NetworkEvent.ContainerAttached.class, "container-attached", 1),
              entry(NetworkEvent.ContainerDetached.class, "container-detached", 1),
              entry(NetworkEvent.ContainerObserved.class, "container-observed", 1),
              entry(NetworkEvent.NetworkRemoved.class, "network-removed", 1));
      case SUBSCRIPTION ->
          Stream.of(
              entry(SubscriptionEvent.SubscriptionCreated.class, "subscription-created", 1),
              entry(SubscriptionEvent.EventsAcknowledged.class, "events-acknowledged", 1),
              entry(SubscriptionEvent.DeliveryFailed.class, "delivery-failed", 1),
              entry(SubscriptionEvent.DeliveryStopped.class, "delivery-stopped", 1),
              entry(SubscriptionEvent.RedeliveryStarted.class, "redelivery-started", 1),
              entry(SubscriptionEvent.RedeliveryFinished.class, "redelivery-finished", 1),
              entry(SubscriptionEvent.SubscriptionRemoved.class, "subscription-removed", 1));
      case VOLUME -> // CSI. Returned: some tasks on a node are done with it; vacated: all are.
          Stream.of(
              entry(VolumeEvent.VolumeCreated.class, "volume-created", 1),
              entry(VolumeEvent.VolumeProvisioned.class, "volume-provisioned", 1),
              entry(VolumeEvent.VolumeUpdated.class, "volume-updated", 1),
              entry(VolumeEvent.VolumeGranted.class, "volume-granted", 1),
              entry(VolumeEvent.VolumeAttached.class, "volume-attached", 1),
              entry(VolumeEvent.VolumeMounted.class, "volume-mounted", 1),
              entry(VolumeEvent.VolumeReturned.class, "volume-returned", 1),
              entry(VolumeEvent.VolumeVacated.class, "volume-vacated", 1),
              entry(VolumeEvent.VolumeUnmounted.class, "volume-unmounted", 1),
              entry(VolumeEvent.VolumeReleased.class, "volume-released", 1), // By force.
              entry(VolumeEvent.VolumeDetached.class, "volume-detached", 1),
              entry(VolumeEvent.VolumeNodeGone.class, "volume-node-gone", 1),
              entry(VolumeEvent.VolumeFailed.class, "volume-failed", 1),
              entry(VolumeEvent.VolumeSuspended.class, "volume-suspended", 1),
              // Lost events may have attached the volume to other nodes.
              entry(VolumeEvent.VolumeDoubted.class, "volume-doubted", 1),
              entry(VolumeEvent.VolumeDeleting.class, "volume-deleting", 1),
              entry(VolumeEvent.VolumeForgotten.class, "volume-forgotten", 1), // Removed by force.
              entry(VolumeEvent.VolumeRemoved.class, "volume-removed", 1));
      case DEPLOYMENT ->
          Stream.of(
              entry(DeploymentEvent.DeploymentStarted.class, "deployment-started", 1),
              entry(DeploymentEvent.StepFinished.class, "step-finished", 1),
              entry(DeploymentEvent.DeploymentFailed.class, "deployment-failed", 1),
              entry(DeploymentEvent.DeploymentAbandoned.class, "deployment-abandoned", 1),
              entry(DeploymentEvent.DeploymentEnded.class, "deployment-ended", 1));
      case MOVE -> // Moves of local volumes to another node.
          Stream.of(
              entry(MoveEvent.MoveStarted.class, "move-started", 1),
              entry(MoveEvent.DataCopied.class, "data-copied", 1),
              entry(MoveEvent.CopyVerified.class, "copy-verified", 1),
              entry(MoveEvent.DataMoved.class, "data-moved", 1),
              entry(MoveEvent.OldCopyKept.class, "old-copy-kept", 1), // Under a new name.
              entry(MoveEvent.DrainBegun.class, "drain-begun", 1),
              entry(MoveEvent.MoveAbandoned.class, "move-abandoned", 1),
              entry(MoveEvent.CopyDiscarded.class, "copy-discarded", 1),
              entry(MoveEvent.MoveForgotten.class, "move-forgotten", 1)); // Ended by a restore.
      // Local volumes. Given up: tasks may start with an empty one; dropped: no longer tracked. A
      // slot (replica) is released to start without its data, or returned to an older copy of it.
      case DATA ->
          Stream.of(
              entry(DataEvent.VolumeSeen.class, "local-volume-seen", 1),
              entry(DataEvent.VolumeLost.class, "local-volume-lost", 1),
              entry(DataEvent.VolumeGivenUp.class, "local-volume-given-up", 1),
              entry(DataEvent.VolumeDropped.class, "local-volume-dropped", 1),
              // Several containers run the same program on one volume.
              entry(DataEvent.SecondWritersSeen.class, "second-writers-seen", 1),
              entry(DataEvent.SlotReleased.class, "slot-released", 1),
              entry(DataEvent.SlotsReturned.class, "slots-returned", 1),
              entry(DataEvent.LossAccepted.class, "loss-accepted", 1));
      case REQUEST ->
          Stream.of(
              entry(RequestEvent.RequestBegun.class, "request-begun", 1),
              entry(RequestServed.class, "request-served", 1), // An audit record.
              entry(RequestEvent.RequestAnswered.class, "request-answered", 1));
      case REFUSAL -> Stream.of(entry(CommandRefused.class, "command-refused", 1));
      case ACCESS ->
          Stream.of(
              entry(AccessEvent.AccessEnabled.class, "access-enabled", 1),
              entry(AccessEvent.ClientCaReplaced.class, "client-ca-replaced", 1),
              entry(AccessEvent.RoleDefined.class, "role-defined", 1),
              entry(AccessEvent.RolesGranted.class, "roles-granted", 1),
              entry(AccessEvent.CredentialIssued.class, "credential-issued", 1),
              entry(AccessEvent.CredentialRevoked.class, "credential-revoked", 1),
              entry(AccessEvent.ProtectionChanged.class, "protection-changed", 1),
              entry(AccessEvent.ApprovalRequested.class, "approval-requested", 1),
              entry(AccessEvent.RequestApproved.class, "request-approved", 1),
              entry(AccessEvent.RequestRejected.class, "request-rejected", 1),
              entry(AccessEvent.ApprovalWithdrawn.class, "approval-withdrawn", 1),
              entry(AccessEvent.ApprovalUsed.class, "approval-used", 1),
              // Valid again, as the engine refused the approved request.
              entry(AccessEvent.ApprovalReturned.class, "approval-returned", 1));
      // Audit records of exec, attach and the like.
      case EXEC -> Stream.of(entry(ContainerEntered.class, "container-entered", 1));
      case HISTORY ->
          Stream.of(
              entry(HistoryRemoved.class, "history-removed", 1),
              // A snapshot that replaces archived events.
              entry(StateRecorded.class, "state-recorded", 1),
              entry(HistoryArchived.class, "history-archived", 1));
      case TERM -> Stream.empty();
    };
  }

  private static Map.Entry<Class<?>, Manifest> entry(Class<?> type, String name, int version) {
    return Map.entry(type, new Manifest(name, version));
  }
}
