package io.skep.agent.csi.grpc;

import io.skep.model.spec.node.Topology;
import io.skep.model.volume.AccessMode;
import io.skep.model.volume.ClusterVolumeSpec;
import io.skep.model.volume.VolumeSpec;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Builds and parses the shared parts of CSI 1.x messages. Field numbers are from csi.proto. */
final class CsiMessages {
  private static final int SINGLE_NODE_WRITER = 1;
  private static final int SINGLE_NODE_READER = 2;
  private static final int MULTI_NODE_READER = 3;
  private static final int MULTI_NODE_SINGLE_WRITER = 4;
  private static final int MULTI_NODE_MULTI_WRITER = 5;

  private CsiMessages() {}

  /** Builds a {@code VolumeCapability}. */
  static Message capability(AccessMode mode) {
    AccessMode.MountVolume mount = mode.mountVolume();
    Message type = Message.EMPTY.and(1, Message.EMPTY);
    if (mount != null) {
      Message system = Message.EMPTY.and(1, mount.fsType());
      for (String flag : mount.mountFlags()) {
        system = system.and(2, flag);
      }
      type = Message.EMPTY.and(2, system);
    }
    return type.and(3, Message.EMPTY.and(1, accessMode(mode)));
  }

  private static int accessMode(AccessMode mode) {
    if (mode.onOneNode()) {
      return mode.onlyReads() ? SINGLE_NODE_READER : SINGLE_NODE_WRITER;
    }
    if (mode.onlyReads()) {
      return MULTI_NODE_READER;
    }
    return mode.allows(true, true) ? MULTI_NODE_MULTI_WRITER : MULTI_NODE_SINGLE_WRITER;
  }

  static Message creation(VolumeSpec spec, Map<String, String> secrets) {
    ClusterVolumeSpec.CapacityRange size = spec.clusterVolumeSpec().capacityRange();
    ClusterVolumeSpec.Requirements places = spec.clusterVolumeSpec().accessibilityRequirements();
    Message request =
        Message.EMPTY
            .and(1, spec.name())
            .and(3, capability(spec.mode()))
            .and(4, spec.driverOpts())
            .and(5, secrets);
    // Docker's client sends both fields even when they are empty, which CSI forbids.
    if (size != null && (size.requiredBytes() > 0 || size.limitBytes() > 0)) {
      request =
          request.and(2, Message.EMPTY.and(1, size.requiredBytes()).and(2, size.limitBytes()));
    }
    if (places != null && !(places.requisite().isEmpty() && places.preferred().isEmpty())) {
      request =
          request.and(
              7,
              Message.EMPTY
                  .and(1, topologies(places.requisite()))
                  .and(2, topologies(places.preferred())));
    }
    return request;
  }

  private static List<Message> topologies(List<Topology> places) {
    return places.stream().map(place -> Message.EMPTY.and(1, place.segments())).toList();
  }

  static Topology topology(Message message) {
    return new Topology(message.map(1));
  }

  /** Returns the capability types in the response to any of the three GetCapabilities calls. */
  static Set<Long> kinds(Message answer) {
    return answer.parts(1).stream()
        .flatMap(capability -> capability.part(1).stream())
        .map(kind -> kind.number(1))
        .collect(Collectors.toSet());
  }
}
