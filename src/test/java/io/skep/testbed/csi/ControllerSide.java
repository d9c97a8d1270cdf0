package io.skep.testbed.csi;

import static io.skep.testbed.csi.Message.EMPTY;

import io.grpc.Status.Code;
import io.skep.testbed.csi.Volume.Attachment;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The rules for creating, attaching, detaching and deleting. */
record ControllerSide(Storage storage) {

  private static final long DEFAULT_BYTES = 1L << 30;

  Message create(Call call) {
    for (String parameter : call.parameters().keySet()) {
      if (!storage.parameters.contains(parameter)) {
        throw Refusal.error(Code.INVALID_ARGUMENT, "unknown parameter \"" + parameter + "\"");
      }
    }
    long limit = call.limitBytes() == 0 ? Long.MAX_VALUE : call.limitBytes();
    if (call.requiredBytes() > limit) {
      throw Refusal.error(Code.OUT_OF_RANGE, "more bytes are required than the limit allows");
    }
    String id = storage.idOf(call.volume()).orElseGet(() -> add(call, limit));
    Volume volume = storage.existing(id);
    if (volume.mode != call.access().mode()
        || volume.bytes < call.requiredBytes()
        || volume.bytes > limit) {
      throw Refusal.error(Code.ALREADY_EXISTS, call.volume() + " exists with another size or mode");
    }
    Message answer = EMPTY.with(1, volume.bytes).with(2, id).with(3, volume.context);
    return EMPTY.with(
        1, volume.topology.isEmpty() ? answer : answer.with(5, EMPTY.with(1, volume.topology)));
  }

  private String add(Call call, long limit) {
    String id = Volume.id(storage.nextNumber(), call.volume());
    long bytes = call.requiredBytes() > 0 ? call.requiredBytes() : Math.min(DEFAULT_BYTES, limit);
    Map<String, String> topology =
        Stream.concat(call.preferred().stream(), call.requisite().stream())
            .findFirst()
            .orElse(Map.of());
    storage.volumes.put(
        id,
        new Volume(storage.newFolder(), call.access().mode(), bytes, Map.of("disk", id), topology));
    return id;
  }

  Message delete(Call call) {
    Volume volume = storage.volumes.get(call.volumeId());
    if (volume == null || volume.deleted) {
      return EMPTY;
    }
    if (!volume.attachments.isEmpty()) {
      throw Refusal.outOfOrder("still attached to " + volume.attachments.keySet());
    }
    storage.refresh(volume);
    for (Volume.Mount mount : volume.mounts) {
      if (!mount.fenced() && !storage.node(mount.host()).dead) {
        throw Refusal.outOfOrder("still mounted on " + mount.host());
      }
    }
    volume.deleted = true;
    Storage.erase(volume.folder);
    return EMPTY;
  }

  Message attach(Call call) {
    Volume volume = storage.existing(call.volumeId());
    Node node = nodeOf(call);
    if (!call.volumeContext().equals(volume.context)) {
      throw Refusal.invalid("wrong volume context " + call.volumeContext());
    }
    if (call.readOnly() && !storage.features.contains(Feature.ATTACH_READ_ONLY)) {
      throw Refusal.invalid("read-only, without the capability PUBLISH_READONLY");
    }
    Attachment attachment = volume.attachments.get(node.host);
    if (attachment == null) {
      checkSharing(volume, call);
      checkRoom(volume, node);
      attachment =
          new Attachment(Map.of("device", "/dev/disk" + storage.nextNumber()), call.readOnly());
      volume.attachments.put(node.host, attachment);
    } else if (attachment.readOnly() != call.readOnly()) {
      throw Refusal.violation(Code.ALREADY_EXISTS, "attached with another read-only flag");
    }
    return EMPTY.with(1, attachment.context());
  }

  private void checkSharing(Volume volume, Call call) {
    // Without the read-only flag, the writer is known only when it mounts.
    boolean soleWriter =
        volume.mode == Access.Mode.MULTI_NODE_SINGLE_WRITER
            && storage.features.contains(Feature.ATTACH_READ_ONLY)
            && !call.readOnly();
    volume.attachments.forEach(
        (host, other) -> {
          if (volume.mode.singleNode()) {
            throw Refusal.outOfOrder("already attached to " + host);
          }
          if (soleWriter && !other.readOnly()) {
            throw Refusal.outOfOrder("already has a writer on " + host);
          }
        });
  }

  private void checkRoom(Volume volume, Node node) {
    if (!node.topology.isEmpty()
        && !node.topology.entrySet().containsAll(volume.topology.entrySet())) {
      throw Refusal.outOfOrder("out of reach: the volume is in " + volume.topology);
    }
    long attached =
        storage.volumes.values().stream().filter(v -> v.attachments.containsKey(node.host)).count();
    if (node.maxVolumes > 0 && attached >= node.maxVolumes) {
      throw Refusal.violation(
          Code.RESOURCE_EXHAUSTED, "the node is full: " + attached + " attached");
    }
  }

  Message detach(Call call) {
    Volume volume = storage.volumes.get(call.volumeId());
    if (volume != null) {
      // To CSI, no node means all of them.
      List<String> hosts =
          call.node().isEmpty()
              ? List.copyOf(volume.attachments.keySet())
              : List.of(nodeOf(call).host);
      hosts.stream()
          .filter(volume.attachments::containsKey)
          .forEach(host -> detach(volume, storage.node(host)));
    }
    return EMPTY;
  }

  private void detach(Volume volume, Node node) {
    storage.refresh(volume);
    if (node.dead) {
      node.mounter.fence(volume.folder);
      volume.mounts.replaceAll(mount -> mount.host().equals(node.host) ? mount.asFenced() : mount);
    } else {
      List<Volume.Mount> mounts = volume.mountsOn(node.host);
      if (mounts.isEmpty()
          ? storage.isUsed(volume, node.host)
          : !mounts.stream().allMatch(Volume.Mount::fenced)) {
        throw Refusal.outOfOrder("still mounted on " + node.host);
      }
    }
    volume.attachments.remove(node.host);
  }

  private Node nodeOf(Call call) {
    Node node = storage.nodes.get(Node.hostOf(call.node()));
    if (node == null || !Node.idOf(node.host).equals(call.node())) {
      throw Refusal.violation(Code.NOT_FOUND, "no node \"" + call.node() + "\"");
    }
    return node;
  }
}
