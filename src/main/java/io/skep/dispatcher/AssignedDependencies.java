package io.skep.dispatcher;

import io.skep.entity.data.DataEvent;
import io.skep.entity.node.Node;
import io.skep.entity.payload.SealedPayload;
import io.skep.entity.service.ServiceEvent;
import io.skep.entity.task.Task;
import io.skep.model.ConfigId;
import io.skep.model.Decrypter;
import io.skep.model.EntityKind;
import io.skep.model.Feature;
import io.skep.model.NodeId;
import io.skep.model.OneOffNames;
import io.skep.model.SecretId;
import io.skep.model.ServiceId;
import io.skep.model.SlotData;
import io.skep.model.TaskId;
import io.skep.model.data.VolumeRecord;
import io.skep.model.spec.AnonymousVolumes;
import io.skep.model.spec.ContainerOption;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.DeviceLabel;
import io.skep.model.spec.LocalVolumes;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.container.ConfigReference;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.container.LogDriver;
import io.skep.model.spec.container.SecretReference;
import io.skep.model.spec.node.NodeDescription;
import io.skep.model.spec.node.Platform;
import io.skep.protocol.Payload;
import io.skep.protocol.TaskDependencies;
import io.skep.state.ExpectedVolumes;
import io.skep.state.LocalData;
import io.skep.state.LoggedEvent;
import io.skep.state.SlotAddresses;
import io.skep.state.SlotContainers;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Collects what a node needs to run a task besides the task itself: the node's description (for
 * templates), payloads (secrets and configs), networks, and the local volumes expected there. A
 * "home" is the node that has a volume's data; swarms with volume records use those instead. The
 * data policy says whether a task may start away from its data: from freely to never.
 */
final class AssignedDependencies {
  private final Decrypter decrypter;

  AssignedDependencies(Decrypter decrypter) {
    this.decrypter = decrypter;
  }

  TaskDependencies of(
      SwarmView view, Task task, NodeId nodeId, AssignedNetworks networks, boolean forcePayloads) {
    Node node = view.node(nodeId).map(Versioned::value).orElse(null);
    NodeDescription description = node == null ? null : node.description();
    Platform platform = description == null ? null : description.platform();
    ServiceId owner = OneOffNames.realServiceId(task.serviceId()); // for skep run, the real service
    boolean hasVolumeRecords = view.supports(Feature.VOLUME_RECORDS);
    List<SlotData.Home> homes =
        node == null || hasVolumeRecords ? List.of() : homesOnHost(view, task, nodeId, node);
    SlotAddresses addresses = new SlotAddresses(view);
    return new TaskDependencies(
        orEmpty(description == null ? null : description.hostname()),
        orEmpty(platform == null ? null : platform.os()),
        orEmpty(platform == null ? null : platform.architecture()),
        forcePayloads || needsPayloads(task) ? payloads(view, task) : List.of(),
        networks.overlayNames(),
        networks.nodeNetworks(),
        networks.overlays(),
        view.supports(Feature.DEVICES) && DeviceLabel.isRequested(task.spec()),
        task.volumes(),
        null,
        view.supports(Feature.CONTAINER_OPTIONS) && !ContainerOption.of(task.spec()).isEmpty(),
        homes.stream()
            .filter(_ -> !(dataPolicy(view, owner) instanceof DataPolicy.MoveFreely))
            .map(SlotData.Home::source)
            .toList(),
        homes.stream()
            .filter(
                home -> !home.isNamed() && !home.node().equals(nodeId)) // named: only by a label
            // Homes under an earlier node ID of this host, whose data must exist.
            .filter(_ -> dataPolicy(view, owner) instanceof DataPolicy.Never)
            .map(SlotData.Home::source)
            .toList(),
        hasVolumeRecords && isPendingStart(task)
            ? Optional.of(new ExpectedVolumes(new LocalData(view)).of(task, nodeId))
                .filter(it -> !it.isEmpty())
                .orElse(null)
            : null,
        addresses.resolvesToTask(task),
        addresses.resolvesToTask(task) && !addresses.isBehindVirtualIp(task),
        isPendingStart(task) ? previousContainer(view, task) : null);
  }

  private static @Nullable String previousContainer(SwarmView view, Task task) {
    return new SlotContainers(view)
        .taskToReuse(task)
        .map(previous -> previous.task().status().containerId())
        .orElse(null);
  }

  /** Returns the homes of the task's replica that are on this host, until it has a container. */
  private static List<SlotData.Home> homesOnHost(
      SwarmView view, Task task, NodeId nodeId, Node node) {
    SlotData data =
        view.shared().homes().of(OneOffNames.realServiceName(task.serviceName())).get(task.slot());
    if (data == null || !task.lacksContainer()) {
      return List.of();
    }
    String hostname = node.description() == null ? null : node.description().hostname();
    return data.homes().stream()
        .filter(
            home ->
                home.node().equals(nodeId) || home.isSameHost(hostname, node.status().address()))
        .toList();
  }

  /** Returns the unstarted tasks to resend, because the event may change their volume checks. */
  static List<TaskId> tasksToResend(SwarmView before, SwarmView after, LoggedEvent event) {
    Stream<VolumeRecord> records =
        switch (event.recorded().event()) {
          case DataEvent.OfVolume it ->
              new LocalData(before).find(it.target().host().id(), it.target().volume()).stream();
          case DataEvent data ->
              data.services().stream()
                  .flatMap(name -> new LocalData(before).recordsOf(name).stream());
          case ServiceEvent _ ->
              after
                  .service(new ServiceId(event.id()))
                  .or(() -> before.service(new ServiceId(event.id())))
                  .stream()
                  .flatMap(
                      service -> new LocalData(after).recordsOf(service.value().name()).stream());
          default -> Stream.empty();
        };
    return records
        .map(record -> new LocalData(after).currentNode(record.host()))
        .distinct()
        .flatMap(node -> after.tasksOn(node).stream())
        .filter(
            id ->
                after
                    .task(id)
                    .map(Versioned::value)
                    .filter(task -> isPendingStart(task) && hasVolumeChecks(task))
                    .isPresent())
        .sorted()
        .toList();
  }

  private static boolean isPendingStart(Task task) {
    return task.isWanted() && TaskState.RUNNING.isAfter(task.state()); // wanted: should run
  }

  private static boolean hasVolumeChecks(Task task) {
    return LocalVolumes.allDataSources(task.spec()).size() > 1 // one is always a placeholder
        || AnonymousVolumes.areRetained(task.serviceLabels());
  }

  private static DataPolicy dataPolicy(SwarmView view, ServiceId id) {
    return view.service(id)
        .map(service -> view.dataPolicy(service.value().spec()))
        .orElse(DataPolicy.DEFAULT);
  }

  private static String orEmpty(@Nullable String value) {
    return Objects.requireNonNullElse(value, "");
  }

  /** A container gets its secrets and configs at creation; a task that should stop needs none. */
  private static boolean needsPayloads(Task task) {
    return task.lacksContainer() && task.isWanted();
  }

  private List<Payload> payloads(SwarmView view, Task task) {
    ContainerSpec container = task.spec().containerSpec();
    if (container == null) {
      return List.of();
    }
    List<Payload> payloads = new ArrayList<>();
    List<SecretReference> secrets = container.secrets();
    for (SecretReference each : secrets == null ? List.<SecretReference>of() : secrets) {
      String id = orEmpty(each.secretId());
      if (!id.isEmpty()) {
        addPayload(
            payloads,
            EntityKind.SECRET.persistenceId(id),
            view.shared().secrets().get(new SecretId(id)));
      }
    }
    List<ConfigReference> configs = container.configs();
    for (ConfigReference each : configs == null ? List.<ConfigReference>of() : configs) {
      String id = orEmpty(each.configId());
      if (!id.isEmpty()) {
        addPayload(
            payloads,
            EntityKind.CONFIG.persistenceId(id),
            view.shared().configs().get(new ConfigId(id)));
      }
    }
    return payloads;
  }

  private void addPayload(
      List<Payload> payloads, String persistenceId, @Nullable Versioned<SealedPayload> entry) {
    if (entry == null || payloads.stream().anyMatch(each -> each.object().equals(persistenceId))) {
      return;
    }
    if (persistenceId.startsWith(EntityKind.SECRET.persistenceId(""))
        && entry.value().spec().hasDriver()) {
      return; // the class DriverSecrets fetches its value from the driver
    }
    LogDriver templating = entry.value().spec().templating(); // this type serves for any driver
    String language = templating == null ? null : templating.name();
    decrypter
        .decryptPayload(persistenceId, entry.value().sealed())
        .map(bytes -> Base64.getEncoder().encodeToString(bytes))
        .ifPresent(text -> payloads.add(new Payload(persistenceId, text, language)));
  }
}
