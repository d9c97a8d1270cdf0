package io.skep.state;

import io.skep.entity.move.MoveSpec;
import io.skep.entity.node.Node;
import io.skep.entity.service.ServiceEvent;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskEvent;
import io.skep.model.DataHost;
import io.skep.model.Feature;
import io.skep.model.LeftData;
import io.skep.model.NodeId;
import io.skep.model.OneOffNames;
import io.skep.model.ServiceId;
import io.skep.model.SlotData;
import io.skep.model.TaskId;
import io.skep.model.data.SlotUse;
import io.skep.model.spec.AnonymousVolumes;
import io.skep.model.spec.ContainerStatus;
import io.skep.model.spec.LocalVolumes;
import io.skep.model.spec.ServiceMode;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.model.spec.node.NodeDescription;
import io.skep.model.spec.node.Platform;
import io.skep.model.template.TaskContext;
import io.skep.model.template.Template;
import io.skep.model.template.TemplateException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * Tracks which node holds each local volume of each service slot (replica); part of the swarm's
 * state ({@link SwarmView}). That node is the volume's <i>home</i>, and a mount's <i>source</i> is
 * the volume name as written in the spec; {@code PLACEHOLDER} stands for all anonymous volumes. A
 * home's {@code writer} is the log index at which the last task that used it was created. A slot's
 * {@code move} is its last assignment away from its data; that move's {@code undo} lists the homes
 * that a rollback restores. A one-off task ({@code skep run}) counts for its real service.
 *
 * <p>Entries are keyed by service name and outlive the service, as its volumes do, so that a stack
 * that is deployed again finds its data.
 */
public record DataHomes(PMap<String, PMap<Long, SlotData>> services) {
  static final DataHomes NONE = new DataHomes(HashTreePMap.empty());
  private static final int MAX_REMOVED_SERVICES = 500;

  /** How many homes of volumes that a slot no longer mounts are remembered, for rollbacks. */
  private static final int MAX_UNUSED_HOMES = 8;

  public SlotData of(Task task) {
    return of(task.serviceName()).getOrDefault(task.slot(), SlotData.NONE);
  }

  /** Returns the slots of a service that have written to local volumes, by number. */
  public PMap<Long, SlotData> of(String service) {
    return services.getOrDefault(service, HashTreePMap.<Long, SlotData>empty());
  }

  /** Whether a rollback has restored the slot's home to a node other than the task's. */
  public boolean mustReturnToData(Task task) {
    return task.nodeId() != null
        && of(task).homes().stream()
            .limit(1)
            .anyMatch(home -> home.restored() && !home.node().equals(task.nodeId()));
  }

  /**
   * Returns the index of the event that switched the task's slot back to an older copy of its data,
   * until a task has run with that copy. Only then are the move's index and a {@code writer} equal.
   */
  public Optional<Long> switchBackIndex(Task task) {
    SlotData data = of(task);
    return Optional.ofNullable(data.move())
        .map(SlotData.Move::index)
        .filter(index -> data.homes().stream().anyMatch(home -> home.writer() == index));
  }

  static SwarmView afterEvent(SwarmView before, SwarmView after, LoggedEvent logged) {
    DataHomes homes = after.shared().homes();
    Optional<DataHomes> next =
        switch (logged.recorded().event()) {
          case TaskEvent.TaskAssigned assigned ->
              after
                  .task(new TaskId(logged.id()))
                  .flatMap(task -> homes.afterAssignment(task.value(), assigned, logged.index()));
          case TaskEvent.TaskStatusChanged changed ->
              before
                  .task(new TaskId(logged.id()))
                  .flatMap(task -> homes.afterStatusReport(before, task, changed.status()));
          case ServiceEvent.ServiceCreated created -> homes.applyHostsLabel(after, logged);
          case ServiceEvent.ServiceRemoved removed ->
              Optional.of(
                  homes
                      .updateAllSlots(before, logged, slot -> slot)
                      .orElse(homes)
                      .evictRemovedServices(after));
          case ServiceEvent.ServiceRolledBack rollback ->
              homes.updateAllSlots(after, logged, slot -> slot.rolledBack(logged.index()));
          case ServiceEvent.ServiceUpdated updated
              // A NOTE changes only credentials or declared replicas.
              when updated.minor() != ServiceEvent.ServiceUpdated.Minor.NOTE -> {
            Optional<DataHomes> finalized =
                homes.updateAllSlots(after, logged, SlotData::withMoveFinal);
            yield finalized.orElse(homes).applyHostsLabel(after, logged).or(() -> finalized);
          }
          case ServiceEvent.UpdateStatusChanged changed
              when changed.status().completedAt() != null ->
              homes.updateAllSlots(after, logged, SlotData::withMoveFinal);
          default -> Optional.empty();
        };
    return next.map(each -> after.withShared(after.index(), after.shared().withHomes(each)))
        .orElse(after);
  }

  /** Applies the service's {@code io.skep.data.on} label, which names the homes explicitly. */
  private Optional<DataHomes> applyHostsLabel(SwarmView view, LoggedEvent serviceEvent) {
    return view.service(new ServiceId(serviceEvent.id()))
        .map(Versioned::value)
        .flatMap(
            service ->
                NamedHomes.apply(view, service.spec(), of(service.name()))
                    .map(
                        slots ->
                            slots.isEmpty()
                                ? services.minus(service.name())
                                : services.plus(service.name(), HashTreePMap.from(slots))))
        .map(DataHomes::new);
  }

  /**
   * Changes all slots of the event's service. Also marks those with tasks as used, because the
   * event may scale the service down.
   */
  private Optional<DataHomes> updateAllSlots(
      SwarmView view, LoggedEvent serviceEvent, UnaryOperator<SlotData> change) {
    return view.service(new ServiceId(serviceEvent.id()))
        .map(service -> service.value().name())
        .filter(services::containsKey)
        .map(
            name -> {
              Map<Long, SlotData> slots = new HashMap<>(of(name));
              slots.replaceAll((slot, data) -> change.apply(data));
              view.tasksOf(new ServiceId(serviceEvent.id())).stream()
                  .flatMap(id -> view.task(id).stream())
                  .map(Versioned::value)
                  .filter(task -> task.desired() != TaskState.REMOVE)
                  .forEach(
                      task ->
                          slots.computeIfPresent(
                              task.slot(), (slot, data) -> data.usedAt(serviceEvent.index())));
              return new DataHomes(services.plus(name, HashTreePMap.from(slots)));
            });
  }

  private DataHomes with(Task task, SlotData data) {
    return with(OneOffNames.realServiceName(task.serviceName()), task.slot(), data);
  }

  private DataHomes with(String name, long slot, SlotData data) {
    PMap<Long, SlotData> slots =
        data.homes().isEmpty() ? of(name).minus(slot) : of(name).plus(slot, data);
    return new DataHomes(slots.isEmpty() ? services.minus(name) : services.plus(name, slots));
  }

  /**
   * Records that the slot was assigned away from its data. Forgets an earlier such move if the slot
   * is assigned to a node other than that move's target.
   */
  private Optional<DataHomes> afterAssignment(Task task, TaskEvent.TaskAssigned event, long index) {
    SlotData data = of(task);
    if (event.leftBehind() != null) {
      // Only a move that an update forced, by excluding the node, can be undone by a rollback.
      boolean byUpdate =
          task.isMadeByUpdate()
              && event.leftBehind().stream()
                  .anyMatch(left -> left.why().startsWith(LeftData.EXCLUDED_PREFIX));
      List<SlotData.Home> undo =
          Optional.ofNullable(data.move())
              .map(SlotData.Move::undo)
              .filter(earlier -> !earlier.isEmpty())
              .orElse(
                  byUpdate ? data.homesOf(LocalVolumes.allDataSources(task.spec())) : List.of());
      return Optional.of(with(task, data.withMove(new SlotData.Move(index, event.nodeId(), undo))));
    }
    return Optional.ofNullable(data.move())
        .filter(move -> !move.to().equals(event.nodeId()))
        .map(move -> with(task, data.withMove(null)));
  }

  /**
   * Updates the homes after a task status report. A volume's first home is the node where a
   * container first starts with it. The home changes only once a task is running elsewhere, so a
   * slot that cannot start without its data still returns to that data.
   */
  private Optional<DataHomes> afterStatusReport(
      SwarmView view, Versioned<Task> entry, TaskStatus status) {
    Task task = entry.value();
    ContainerStatus container = status.containerStatus();
    // A task that starts after its service was removed serves nobody, so it changes no home.
    boolean isRunning =
        status.state() == TaskState.RUNNING
            && (view.service(OneOffNames.realServiceId(task.serviceId())).isPresent()
                || !view.supports(Feature.VOLUME_RECORDS));
    if (!hasStarted(status)) {
      return Optional.empty();
    }
    boolean keepsVolumes =
        container != null
            && container.keptVolumes() != null
            && view.supports(Feature.ANONYMOUS_VOLUMES);
    List<String> sources = sources(task, keepsVolumes);
    NodeId id = task.nodeId();
    if (sources.isEmpty()
        || id == null
        || !view.nodes().containsKey(id)
        || !canSetHome(view, task)) {
      return Optional.empty();
    }
    List<String> remote = container == null ? null : container.remoteVolumes();
    Map<String, SlotData.Home> homes = new TreeMap<>();
    of(task).homes().forEach(home -> homes.put(home.source(), home));
    // Discarded anonymous volumes, and volumes that the engine stores remotely, have no home.
    for (String source : sources) {
      SlotData.Home old = homes.get(source);
      if (source.equals(AnonymousVolumes.PLACEHOLDER)
          ? !keepsVolumes
          : remote != null && remote.contains(source)) {
        homes.remove(source);
      } else if (old == null || (isRunning && old.writer() < entry.createdIndex())) {
        SlotData.Home next = newHome(source, entry, id, view.node(id).orElseThrow().value());
        homes.put(source, old == null ? next : next.inheritFrom(old));
      }
    }
    List<SlotData.Home> retainedHomes =
        homes.values().stream()
            .sorted(Comparator.comparingLong(SlotData.Home::writer).reversed())
            .limit((long) sources.size() + MAX_UNUSED_HOMES)
            .toList();
    SlotData data = of(task).usedAt(entry.createdIndex());
    return Optional.of(with(task, new SlotData(retainedHomes, data.move(), data.used())));
  }

  /** Returns the task's local volumes, and its other mounts that have a home. */
  private List<String> sources(Task task, boolean keepsVolumes) {
    return Stream.concat(
            Stream.concat(
                LocalVolumes.writable(task.spec()).stream(),
                Stream.of(AnonymousVolumes.PLACEHOLDER).filter(_ -> keepsVolumes)),
            of(task).homesOf(LocalVolumes.allDataSources(task.spec())).stream()
                .map(SlotData.Home::source))
        .distinct()
        .toList();
  }

  /** Tasks of global services cannot set a home, as they never change nodes. */
  private static boolean canSetHome(SwarmView view, Task task) {
    if (OneOffNames.isOneOff(task.serviceId())
        && view.shared()
            .homes()
            .of(OneOffNames.realServiceName(task.serviceName()))
            .containsKey(task.slot())) {
      return false; // A one-off task (skep run) can only give a slot its first home.
    }
    return task.slot() > 0
        || view.service(OneOffNames.realServiceId(task.serviceId()))
            .map(service -> service.value().spec().mode())
            .map(ServiceMode::replicatedJob)
            .isPresent();
  }

  /** Whether a task with this status has a running container, which may write to its volumes. */
  static boolean hasStarted(TaskStatus status) {
    ContainerStatus container = status.containerStatus();
    return status.state() == TaskState.RUNNING
        || (status.state() == TaskState.STARTING && container != null && container.pid() != 0);
  }

  private static SlotData.Home newHome(String source, Versioned<Task> entry, NodeId id, Node node) {
    MoveSpec.Host host = Moves.host(id, node);
    return new SlotData.Home(
        source,
        volumeName(source, entry.value(), id, node),
        id,
        host.hostname(),
        host.address(),
        entry.createdIndex());
  }

  /** Returns the name of a task's volume on a node: the source with its template expanded. */
  static String volumeName(String source, Task task, NodeId id, Node node) {
    Optional<Platform> platform =
        Optional.ofNullable(node.description()).map(NodeDescription::platform);
    TaskContext context =
        new TaskContext(
            OneOffNames.realServiceId(task.serviceId()).value(),
            OneOffNames.realServiceName(task.serviceName()),
            task.serviceLabels(),
            id.value(),
            Moves.host(id, node).hostname(),
            platform.map(Platform::os).orElse(""),
            platform.map(Platform::architecture).orElse(""),
            "",
            "",
            task.slot() == 0 ? id.value() : Long.toString(task.slot()));
    try {
      return Template.expand(source, context.templateData());
    } catch (TemplateException e) {
      return source; // The task will be rejected, and applying an event must not fail.
    }
  }

  DataHomes without(String service, long slot, Predicate<String> sources) {
    SlotData data = of(service).getOrDefault(slot, SlotData.NONE);
    List<SlotData.Home> remaining =
        data.homes().stream().filter(home -> !sources.test(home.source())).toList();
    return with(service, slot, new SlotData(remaining, null, data.used()));
  }

  /**
   * Returns a copy in which a slot has switched back to a volume on the given host, by the event at
   * {@code index}. {@code followsMove} means that a volume move which is missing from the log, as
   * after a restore, took the data to that host.
   */
  DataHomes withSlotReturned(
      SlotUse slotUse, String volume, DataHost host, long index, boolean followsMove) {
    SlotData data = of(slotUse.service()).getOrDefault(slotUse.slot(), SlotData.NONE);
    SlotData.Home newHome =
        new SlotData.Home(
            slotUse.source(),
            slotUse.source().equals(AnonymousVolumes.PLACEHOLDER) ? slotUse.source() : volume,
            host.id(),
            host.hostname(),
            host.address(),
            index);
    SlotData.Home home =
        data.homesOf(List.of(slotUse.source())).stream()
            .findFirst()
            .map(
                old ->
                    followsMove
                        ? newHome.inheritFrom(old).movedFrom(old)
                        : newHome.inheritFrom(old))
            .orElse(newHome);
    List<SlotData.Home> homes =
        Stream.concat(
                Stream.of(home),
                data.homes().stream().filter(it -> !it.source().equals(slotUse.source())))
            .toList();
    return with(
        slotUse.service(),
        slotUse.slot(),
        new SlotData(homes, new SlotData.Move(index, host.id(), List.of()), data.used()));
  }

  /** Forgets the removed services that exceed the limit, least recently written first. */
  private DataHomes evictRemovedServices(SwarmView view) {
    if (services.size() <= MAX_REMOVED_SERVICES) {
      return this;
    }
    return new DataHomes(
        services.minusAll(
            services.keySet().stream()
                .filter(name -> view.serviceNamed(name).isEmpty())
                .sorted(Comparator.comparingLong(this::lastWriteIndex).reversed())
                .skip(MAX_REMOVED_SERVICES)
                .toList()));
  }

  private long lastWriteIndex(String service) {
    return of(service).values().stream()
        .mapToLong(slot -> slot.homes().getFirst().writer())
        .max()
        .orElse(0);
  }
}
