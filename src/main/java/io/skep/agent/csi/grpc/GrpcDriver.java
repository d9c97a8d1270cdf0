package io.skep.agent.csi.grpc;

import static io.skep.agent.csi.grpc.Message.EMPTY;

import io.grpc.Status;
import io.skep.agent.csi.DriverException;
import io.skep.agent.csi.DriverPlace;
import io.skep.agent.csi.VolumeDriver;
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
 * because they may change. The constants and field numbers are from csi.proto.
 */
public final class GrpcDriver implements VolumeDriver {
  private static final long HAS_CONTROLLER = 1;
  private static final long CREATES = 1;
  private static final long ATTACHES = 2;
  private static final long ATTACHES_READ_ONLY = 8;
  private static final long STAGES = 1;

  private final DriverPlace place;
  private final DriverChannel channel;

  private GrpcDriver(DriverPlace place, long deadline) {
    this.place = place;
    this.channel = new DriverChannel(place, deadline);
  }

  /** Returns a client that connects on its first call. The deadline applies to all calls. */
  public static VolumeDriver at(DriverPlace place, long deadline) {
    return new GrpcDriver(place, deadline);
  }

  private void probe() {
    if (channel.call("Identity/Probe", EMPTY).part(1).filter(it -> it.number(1) == 0).isPresent()) {
      throw new DriverException("driver " + place.name() + " says that it is not ready");
    }
  }

  private Set<Long> controller() {
    probe();
    return CsiMessages.kinds(channel.call("Identity/GetPluginCapabilities", EMPTY))
            .contains(HAS_CONTROLLER)
        ? CsiMessages.kinds(channel.call("Controller/ControllerGetCapabilities", EMPTY))
        : Set.of();
  }

  private boolean stages() {
    probe();
    return CsiMessages.kinds(channel.call("Node/NodeGetCapabilities", EMPTY)).contains(STAGES);
  }

  @Override
  public CsiInfo describe() {
    probe();
    Message info = channel.call("Node/NodeGetInfo", EMPTY);
    if (info.text(1).isEmpty()) {
      // The ID is required, because unpublishing without a node ID detaches from all nodes.
      throw new DriverException("driver " + place.name() + " gives this node no id");
    }
    return new CsiInfo(
        place.name(),
        info.text(1),
        info.number(2),
        info.part(3)
            .map(CsiMessages::topology)
            .filter(it -> !it.segments().isEmpty())
            .orElse(null));
  }

  @Override
  public Created create(VolumeSpec spec, Map<String, String> secrets) {
    Set<Long> can = controller();
    if (!can.contains(CREATES)) {
      // The storage is pre-provisioned. Unlike Swarm, pass the options on as the volume context,
      // because nothing else can describe the storage.
      return new Created(
          new VolumeInfo(0, spec.driverOpts(), spec.name(), List.of()), can.contains(ATTACHES));
    }
    Message volume =
        channel
            .call("Controller/CreateVolume", CsiMessages.creation(spec, secrets))
            .part(1)
            .orElse(EMPTY);
    if (volume.text(2).isEmpty()) {
      throw new DriverException("driver " + place.name() + " gives the volume no id");
    }
    List<Topology> places = volume.parts(5).stream().map(CsiMessages::topology).toList();
    return new Created(
        new VolumeInfo(volume.number(1), volume.map(3), volume.text(2), places),
        can.contains(ATTACHES));
  }

  private static Message of(VolumeHandle volume) {
    return EMPTY.and(1, volume.info().volumeId());
  }

  @Override
  public void delete(VolumeHandle volume) {
    if (controller().contains(CREATES)) {
      channel.call(
          "Controller/DeleteVolume", of(volume).and(2, volume.secrets()), Status.Code.NOT_FOUND);
    }
  }

  @Override
  public Map<String, String> attach(VolumeHandle volume, String node) {
    Set<Long> can = controller();
    if (!can.contains(ATTACHES)) {
      return Map.of();
    }
    Message request =
        of(volume)
            .and(2, node)
            .and(3, CsiMessages.capability(volume.mode()))
            .and(4, volume.mode().onlyReads() && can.contains(ATTACHES_READ_ONLY) ? 1 : 0)
            .and(5, volume.secrets())
            .and(6, volume.info().volumeContext());
    return channel.call("Controller/ControllerPublishVolume", request).map(1);
  }

  @Override
  public boolean detach(VolumeHandle volume, String node) {
    boolean attaches = controller().contains(ATTACHES);
    if (attaches) {
      channel.call(
          "Controller/ControllerUnpublishVolume", of(volume).and(2, node).and(3, volume.secrets()));
    }
    return attaches;
  }

  @Override
  public Mounted mount(VolumeHandle volume, boolean writes) {
    boolean apart = !writes && volume.mode().mountsReadersApart();
    MountFolders folders = new MountFolders(place, volume.id(), apart);
    Message capability = CsiMessages.capability(volume.mode());
    boolean stages = stages();
    Mounted mounted = folders.prepare(stages);
    Message common =
        of(volume).and(2, volume.publishContext()).and(3, stages ? folders.staging() : "");
    if (stages) {
      channel.call(
          "Node/NodeStageVolume",
          common.and(4, capability).and(5, volume.secrets()).and(6, volume.info().volumeContext()));
    }
    channel.call(
        "Node/NodePublishVolume",
        common
            .and(4, folders.target())
            .and(5, capability)
            .and(6, apart || volume.mode().onlyReads() ? 1 : 0)
            .and(7, volume.secrets())
            .and(8, volume.info().volumeContext()));
    return mounted;
  }

  @Override
  public void unmountWriter(VolumeHandle volume) {
    if (volume.mode().mountsReadersApart()) {
      unpublish(volume, false);
    }
  }

  private void unpublish(VolumeHandle volume, boolean apart) {
    String target = new MountFolders(place, volume.id(), apart).target();
    channel.call("Node/NodeUnpublishVolume", of(volume).and(2, target), Status.Code.NOT_FOUND);
  }

  @Override
  public void unmount(VolumeHandle volume) {
    MountFolders folders = new MountFolders(place, volume.id(), false);
    boolean stages = stages();
    unpublish(volume, false);
    if (volume.mode().mountsReadersApart()) {
      unpublish(volume, true);
    }
    if (stages) {
      channel.call(
          "Node/NodeUnstageVolume", of(volume).and(2, folders.staging()), Status.Code.NOT_FOUND);
    }
    folders.clear();
  }

  @Override
  public void close() {
    channel.close();
  }
}
