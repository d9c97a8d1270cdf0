package io.skep.external.csi.grpc;

import static io.skep.external.csi.grpc.Message.EMPTY;

import io.grpc.Status;
import io.skep.external.csi.DriverException;
import io.skep.external.csi.DriverPaths;
import io.skep.external.csi.VolumeDriver;
import io.skep.model.spec.node.CsiInfo;
import io.skep.model.spec.node.Topology;
import io.skep.model.volume.VolumeInfo;
import io.skep.model.volume.VolumeSpec;
import io.skep.protocol.VolumeHandle;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A gRPC client for a CSI driver on a unix socket. Capabilities are queried for each operation,
 * because they may change. The constants and protobuf field numbers are from csi.proto. A status
 * code that is passed to {@code call} counts as success.
 */
public final class GrpcDriver implements VolumeDriver {
  private static final long CONTROLLER_SERVICE = 1;
  private static final long CREATE_DELETE_VOLUME = 1;
  private static final long PUBLISH_UNPUBLISH_VOLUME = 2;
  private static final long PUBLISH_READONLY = 8;
  private static final long STAGE_UNSTAGE_VOLUME = 1;

  private final DriverPaths location;
  private final DriverChannel channel;

  private GrpcDriver(DriverPaths location, long deadlineNanos) {
    this.location = location;
    this.channel = new DriverChannel(location, deadlineNanos);
  }

  /** Returns a client that connects on its first call. The deadline applies to all calls. */
  public static VolumeDriver at(DriverPaths location, long deadlineNanos) {
    return new GrpcDriver(location, deadlineNanos);
  }

  /** Throws if ProbeResponse.ready is present and false. */
  private void requireReady() {
    if (channel
        .call("Identity/Probe", EMPTY)
        .message(1)
        .filter(it -> it.number(1) == 0)
        .isPresent()) {
      throw new DriverException("driver " + location.name() + " says that it is not ready");
    }
  }

  private Set<Long> controllerCapabilities() {
    requireReady();
    return CsiMessages.capabilityTypes(channel.call("Identity/GetPluginCapabilities", EMPTY))
            .contains(CONTROLLER_SERVICE)
        ? CsiMessages.capabilityTypes(channel.call("Controller/ControllerGetCapabilities", EMPTY))
        : Set.of();
  }

  private boolean supportsStaging() {
    requireReady();
    return CsiMessages.capabilityTypes(channel.call("Node/NodeGetCapabilities", EMPTY))
        .contains(STAGE_UNSTAGE_VOLUME);
  }

  @Override
  public CsiInfo describe() {
    requireReady();
    Message info = channel.call("Node/NodeGetInfo", EMPTY);
    if (info.string(1).isEmpty()) {
      // The ID is required, because unpublishing without a node ID detaches from all nodes.
      throw new DriverException("driver " + location.name() + " gives this node no id");
    }
    return new CsiInfo(
        location.name(),
        info.string(1),
        info.number(2),
        info.message(3)
            .map(CsiMessages::topology)
            .filter(it -> !it.segments().isEmpty())
            .orElse(null));
  }

  @Override
  public Created create(VolumeSpec spec, Map<String, String> secrets) {
    Set<Long> capabilities = controllerCapabilities();
    if (!capabilities.contains(CREATE_DELETE_VOLUME)) {
      // The storage is pre-provisioned. Unlike Swarm, pass the options on as the volume context,
      // because nothing else can describe the storage.
      return new Created(
          new VolumeInfo(0, spec.driverOpts(), spec.name(), List.of()),
          capabilities.contains(PUBLISH_UNPUBLISH_VOLUME));
    }
    Message volume =
        channel
            .call("Controller/CreateVolume", CsiMessages.createVolumeRequest(spec, secrets))
            .message(1)
            .orElse(EMPTY);
    if (volume.string(2).isEmpty()) {
      throw new DriverException("driver " + location.name() + " gives the volume no id");
    }
    List<Topology> topologies = volume.messages(5).stream().map(CsiMessages::topology).toList();
    return new Created(
        new VolumeInfo(volume.number(1), volume.map(3), volume.string(2), topologies),
        capabilities.contains(PUBLISH_UNPUBLISH_VOLUME));
  }

  private static Message requestFor(VolumeHandle volume) {
    return EMPTY.with(1, volume.info().volumeId());
  }

  @Override
  public void delete(VolumeHandle volume) {
    if (controllerCapabilities().contains(CREATE_DELETE_VOLUME)) {
      channel.call(
          "Controller/DeleteVolume",
          requestFor(volume).with(2, volume.secrets()),
          Status.Code.NOT_FOUND);
    }
  }

  @Override
  public Map<String, String> attach(VolumeHandle volume, String node) {
    Set<Long> capabilities = controllerCapabilities();
    if (!capabilities.contains(PUBLISH_UNPUBLISH_VOLUME)) {
      return Map.of();
    }
    Message request =
        requestFor(volume)
            .with(2, node)
            .with(3, CsiMessages.capability(volume.mode()))
            .with(
                4, volume.mode().forbidsWrites() && capabilities.contains(PUBLISH_READONLY) ? 1 : 0)
            .with(5, volume.secrets())
            .with(6, volume.info().volumeContext());
    return channel.call("Controller/ControllerPublishVolume", request).map(1);
  }

  @Override
  public boolean detach(VolumeHandle volume, String node) {
    boolean attaches = controllerCapabilities().contains(PUBLISH_UNPUBLISH_VOLUME);
    if (attaches) {
      channel.call(
          "Controller/ControllerUnpublishVolume",
          requestFor(volume).with(2, node).with(3, volume.secrets()));
    }
    return attaches;
  }

  @Override
  public Mounted mount(VolumeHandle volume, boolean writable) {
    boolean separateReadOnly = !writable && volume.mode().mountsReadersSeparately();
    MountDirectories directories = new MountDirectories(location, volume.id(), separateReadOnly);
    Message capability = CsiMessages.capability(volume.mode());
    boolean needsStaging = supportsStaging();
    Mounted mounted = directories.prepare(needsStaging);
    Message common =
        requestFor(volume)
            .with(2, volume.publishContext())
            .with(3, needsStaging ? directories.staging() : "");
    if (needsStaging) {
      channel.call(
          "Node/NodeStageVolume",
          common
              .with(4, capability)
              .with(5, volume.secrets())
              .with(6, volume.info().volumeContext()));
    }
    channel.call(
        "Node/NodePublishVolume",
        common
            .with(4, directories.target())
            .with(5, capability)
            .with(6, separateReadOnly || volume.mode().forbidsWrites() ? 1 : 0)
            .with(7, volume.secrets())
            .with(8, volume.info().volumeContext()));
    return mounted;
  }

  @Override
  public void unmountWriter(VolumeHandle volume) {
    if (volume.mode().mountsReadersSeparately()) {
      unpublish(volume, false);
    }
  }

  private void unpublish(VolumeHandle volume, boolean separateReadOnly) {
    String target = new MountDirectories(location, volume.id(), separateReadOnly).target();
    channel.call(
        "Node/NodeUnpublishVolume", requestFor(volume).with(2, target), Status.Code.NOT_FOUND);
  }

  @Override
  public void unmount(VolumeHandle volume) {
    MountDirectories directories = new MountDirectories(location, volume.id(), false);
    boolean needsStaging = supportsStaging();
    unpublish(volume, false);
    if (volume.mode().mountsReadersSeparately()) {
      unpublish(volume, true);
    }
    if (needsStaging) {
      channel.call(
          "Node/NodeUnstageVolume",
          requestFor(volume).with(2, directories.staging()),
          Status.Code.NOT_FOUND);
    }
    directories.removeStaging();
  }

  @Override
  public void close() {
    channel.close();
  }
}
