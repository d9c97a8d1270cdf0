package io.skep.audit.history;

import io.skep.entity.config.ConfigEvent.ConfigCreated;
import io.skep.entity.deployment.DeploymentEvent.DeploymentStarted;
import io.skep.entity.network.NetworkEvent.NetworkCreated;
import io.skep.entity.node.NodeEvent.NodeDescribed;
import io.skep.entity.node.NodeEvent.NodeJoined;
import io.skep.entity.secret.SecretEvent.SecretCreated;
import io.skep.entity.service.ServiceEvent.ServiceCreated;
import io.skep.entity.subscription.SubscriptionEvent.SubscriptionCreated;
import io.skep.entity.task.TaskEvent.TaskAssigned;
import io.skep.entity.task.TaskEvent.TaskCreated;
import io.skep.entity.task.TaskEvent.TaskStatusChanged;
import io.skep.entity.volume.VolumeEvent;
import io.skep.journal.StoredEvent;
import io.skep.model.EntityKind;
import io.skep.model.NodeId;
import io.skep.model.spec.node.NodeDescription;
import io.skep.state.SwarmView;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Searches the event log backwards for objects that no longer exist in a view (the swarm's state at
 * one log index). Skips emptied events, whose payload the retention policy has removed. Needs no
 * in-memory index, and deserializes few events. Reads from disk; not thread-safe.
 */
final class PastObjects {
  private final StoredEvents log;
  private final SwarmView view;
  private final Predicate<NamedObject> visible;
  private final Map<NodeId, List<String>> hostnames = new HashMap<>();

  PastObjects(StoredEvents log, SwarmView view, Predicate<NamedObject> visible) {
    this.visible = visible;
    this.log = log;
    this.view = view;
  }

  /** Returns the object if the client may see it, and it was created by the view's index. */
  Optional<NamedObject> get(EntityKind kind, String id) {
    return read(kind, id).filter(visible);
  }

  private Optional<NamedObject> read(EntityKind kind, String id) {
    Optional<NamedObject> existing = new CurrentObjects(view).get(kind, id);
    if (existing.isPresent() || id.isEmpty()) {
      return existing;
    }
    EntityEvents events = log.eventsOf(kind.persistenceId(id));
    return events
        .from(1)
        .findFirst()
        .filter(first -> first.index() <= view.index())
        .map(
            first -> {
              long last =
                  events
                      .backwardsFrom(
                          events.lastSequenceNr(), 1, event -> Optional.of(event.index()))
                      .filter(index -> index <= view.index())
                      .findFirst()
                      .orElse(first.index());
              String name =
                  kind == EntityKind.NODE
                      ? hostnames(new NodeId(id)).reversed().stream().findFirst().orElse("")
                      : name(payload(first));
              return new NamedObject(kind, id, name, first.index(), last, true); // true: removed
            });
  }

  /**
   * Returns the objects of the given kinds that were removed between two indexes and that match the
   * name or the ID prefix, newest first. An empty name or prefix matches nothing.
   */
  Stream<NamedObject> removed(
      Collection<EntityKind> kinds, String name, String idPrefix, long highest, long lowest) {
    return log.backFrom(highest, lowest)
        .filter(event -> kinds.contains(kindOf(event)) && isRemoval(event))
        .filter(
            event ->
                (!idPrefix.isEmpty() && idOf(event).startsWith(idPrefix))
                    || (!name.isEmpty() && hasName(event, name)))
        .flatMap(event -> get(kindOf(event), idOf(event)).stream())
        .filter(NamedObject::isRemoved);
  }

  private boolean hasName(StoredEvent removal, String name) {
    return kindOf(removal) != EntityKind.TASK
        && !removal.isEmptied()
        && log.eventsOf(removal.persistenceId())
            .from(1)
            .findFirst()
            .filter(first -> name(payload(first)).equals(name))
            .isPresent();
  }

  Optional<NamedObject> newestTask(TaskName name) {
    return log.backFrom(view.index(), 1)
        .filter(event -> mayHaveType(event, "task-created"))
        .filter(
            event ->
                payload(event) instanceof TaskCreated task
                    && task.serviceName().equals(name.service())
                    && name.matches(
                        idOf(event), task.slot(), nodeOf(event, task), this::nodeHadName))
        .flatMap(event -> get(EntityKind.TASK, idOf(event)).stream())
        .findFirst();
  }

  /** Returns the task's node. A replicated job's task in slot 0 gets one only when assigned. */
  private @Nullable NodeId nodeOf(StoredEvent created, TaskCreated task) {
    if (task.nodeId() != null || task.slot() > 0) {
      return task.nodeId();
    }
    return log.eventsOf(created.persistenceId())
        .from(1)
        .map(PastObjects::payload)
        .flatMap(each -> each instanceof TaskAssigned to ? Stream.of(to.nodeId()) : Stream.empty())
        .findFirst()
        .orElse(null);
  }

  Optional<NamedObject> taskByContainer(String idPrefix) {
    return log.backFrom(view.index(), 1)
        .filter(event -> mayHaveType(event, "task-status-changed"))
        .filter(
            event ->
                payload(event) instanceof TaskStatusChanged changed
                    && CurrentObjects.hasContainer(changed.status().containerStatus(), idPrefix))
        .flatMap(event -> get(EntityKind.TASK, idOf(event)).stream())
        .findFirst();
  }

  Stream<NamedObject> nodesEverNamed(String name, Stream<NodeId> nodes) {
    return nodes
        .filter(node -> hostnames(node).contains(name))
        .flatMap(node -> get(EntityKind.NODE, node.value()).stream());
  }

  /** Whether the text is a current or past hostname of the node, or its full or short id. */
  boolean nodeHadName(NodeId node, String text) {
    return ObjectNames.matchesId(node.value(), text) || hostnames(node).contains(text);
  }

  private List<String> hostnames(NodeId node) {
    return hostnames.computeIfAbsent(
        node,
        unread ->
            log.eventsOf(EntityKind.NODE.persistenceId(node.value()))
                .from(1)
                .takeWhile(event -> event.index() <= view.index())
                .filter(
                    event ->
                        mayHaveType(event, "node-joined") || mayHaveType(event, "node-described"))
                .map(event -> name(payload(event)))
                .filter(name -> !name.isEmpty())
                .toList());
  }

  /** Returns the name that an event gives to its object; empty if it gives none. */
  static String name(Object event) {
    String name =
        switch (event) {
          case ServiceCreated service -> service.spec().name();
          case TaskCreated task -> task.serviceName() + "." + task.slot();
          case NodeJoined node -> hostname(node.description());
          case NodeDescribed node -> hostname(node.description());
          case NetworkCreated network -> network.spec().name();
          case VolumeEvent.VolumeCreated volume -> volume.spec().name();
          case SecretCreated secret -> secret.spec().name();
          case ConfigCreated config -> config.spec().name();
          case DeploymentStarted deployment -> deployment.spec().stack();
          case SubscriptionCreated subscription -> subscription.spec().name();
          default -> null;
        };
    return Objects.requireNonNullElse(name, "");
  }

  private static @Nullable String hostname(@Nullable NodeDescription description) {
    return description == null ? null : description.hostname();
  }

  /** Whether the event may have the type. An in-memory log stores no types, so any may match. */
  private static boolean mayHaveType(StoredEvent event, String type) {
    return !event.isEmptied() && (event.type().isEmpty() || event.type().equals(type));
  }

  private static boolean isRemoval(StoredEvent event) {
    return event.type().isEmpty()
        ? event.isEmptied() || payload(event).getClass().getSimpleName().endsWith("Removed")
        : event.type().endsWith("-removed");
  }

  private static Object payload(StoredEvent event) {
    return LoggedEvents.of(event).recorded().event();
  }

  private static EntityKind kindOf(StoredEvent event) {
    return EntityKind.of(event.persistenceId());
  }

  private static String idOf(StoredEvent event) {
    // a persistence ID is KIND|ID
    return event.persistenceId().substring(event.persistenceId().indexOf('|') + 1);
  }
}
