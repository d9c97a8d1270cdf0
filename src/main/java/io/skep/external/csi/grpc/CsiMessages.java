package io.skep.external.csi.grpc;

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
  private static final int SINGLE_NODE_READER_ONLY = 2;
  private static final int MULTI_NODE_READER_ONLY = 3;
  private static final int MULTI_NODE_SINGLE_WRITER = 4;
  private static final int MULTI_NODE_MULTI_WRITER = 5;

  private CsiMessages() {}

  /** Builds a {@code VolumeCapability}. */
  static Message capability(AccessMode mode) {
    AccessMode.MountVolume mount = mode.mountVolume();
    Message type = Message.EMPTY.with(1, Message.EMPTY); // with(field number, value); 1 is block
    if (mount != null) {
      Message mountVolume = Message.EMPTY.with(1, mount.fsType());
      for (String flag : mount.mountFlags()) {
        mountVolume = mountVolume.with(2, flag);
      }
      type = Message.EMPTY.with(2, mountVolume);
    }
    return type.with(3, Message.EMPTY.with(1, accessMode(mode)));
  }

  private static int accessMode(AccessMode mode) {
    if (mode.attachesToOneNode()) {
      return mode.forbidsWrites() ? SINGLE_NODE_READER_ONLY : SINGLE_NODE_WRITER;
    }
    if (mode.forbidsWrites()) {
      return MULTI_NODE_READER_ONLY;
    }
    // The arguments say that both of two tasks write.
    return mode.allowsSharing(true, true) ? MULTI_NODE_MULTI_WRITER : MULTI_NODE_SINGLE_WRITER;
  }

  static Message createVolumeRequest(VolumeSpec spec, Map<String, String> secrets) {
    ClusterVolumeSpec.CapacityRange size = spec.clusterVolumeSpec().capacityRange();
    ClusterVolumeSpec.Requirements requirements =
        spec.clusterVolumeSpec().accessibilityRequirements();
    Message request =
        Message.EMPTY
            .with(1, spec.name())
            .with(3, capability(spec.mode()))
            .with(4, spec.driverOpts())
            .with(5, secrets);
    // Docker's client sends both fields even when they are empty, which CSI forbids.
    if (size != null && (size.requiredBytes() > 0 || size.limitBytes() > 0)) {
      request =
          request.with(2, Message.EMPTY.with(1, size.requiredBytes()).with(2, size.limitBytes()));
    }
    if (requirements != null
        && !(requirements.requisite().isEmpty() && requirements.preferred().isEmpty())) {
      request =
          request.with(
              7,
              Message.EMPTY
                  .with(1, topologies(requirements.requisite()))
                  .with(2, topologies(requirements.preferred())));
    }
    return request;
  }

  private static List<Message> topologies(List<Topology> topologies) {
    return topologies.stream().map(topology -> Message.EMPTY.with(1, topology.segments())).toList();
  }

  static Topology topology(Message message) {
    return new Topology(message.map(1));
  }

  /** Returns the capability types in the response to any of the three GetCapabilities calls. */
  static Set<Long> capabilityTypes(Message response) {
    return response.messages(1).stream()
        .flatMap(capability -> capability.message(1).stream())
        .map(kind -> kind.number(1))
        .collect(Collectors.toSet());
  }
}
