package io.skep.testbed.csi;

import static io.skep.testbed.csi.Message.EMPTY;

import io.grpc.Status.Code;
import io.skep.testbed.csi.Volume.Attachment;
import io.skep.testbed.csi.Volume.Mount;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The rules for mounting and unmounting on one host. */
record NodeSide(Storage storage, Node node) {

  Message info() {
    Message info = EMPTY.with(1, Node.idOf(node.host)).with(2, node.maxVolumes);
    return node.topology.isEmpty() ? info : info.with(3, EMPTY.with(1, node.topology));
  }

  Message stage(Call call) {
    Volume volume = usable(call);
    Optional<Mount> staged = staged(volume);
    if (staged.isEmpty()) {
      mount(volume, new Mount(node.host, absolute(call.stagingPath()), true, false, false));
    } else if (!staged.get().path().equals(call.stagingPath())) {
      throw Refusal.outOfOrder("already staged at " + staged.get().path());
    }
    return EMPTY;
  }

  Message publish(Call call) {
    Volume volume = usable(call);
    if (storage.offers(Rpc.STAGE)
        && staged(volume).filter(mount -> mount.path().equals(call.stagingPath())).isEmpty()) {
      throw Refusal.outOfOrder("not staged at \"" + call.stagingPath() + "\"");
    }
    Mount wanted = new Mount(node.host, absolute(call.targetPath()), false, call.readOnly(), false);
    if (volume.mounts.contains(wanted)) {
      return EMPTY;
    }
    if (at(volume, wanted.path()).isPresent()) {
      throw Refusal.violation(Code.ALREADY_EXISTS, "published with another read-only flag");
    }
    if (!call.readOnly()) {
      checkWriter(volume);
    }
    mount(volume, wanted);
    return EMPTY;
  }

  Message unpublish(Call call) {
    Volume volume = known(call);
    Optional<Mount> mount = at(volume, absolute(call.targetPath()));
    if (mount.isPresent()) {
      boolean last = volume.mountsOn(node.host).stream().filter(m -> !m.staging()).count() == 1;
      if (last && storage.isUsed(volume, node.host)) {
        throw Refusal.outOfOrder("still used by a container");
      }
      unmount(volume, mount.get());
    }
    return EMPTY;
  }

  Message unstage(Call call) {
    Volume volume = known(call);
    Optional<Mount> staged = at(volume, absolute(call.stagingPath()));
    if (!volume.mountsOn(node.host).stream().allMatch(Mount::staging)) {
      throw Refusal.outOfOrder("still published");
    }
    staged.ifPresent(mount -> unmount(volume, mount));
    return EMPTY;
  }

  /** Returns the volume if this host may mount it. */
  private Volume usable(Call call) {
    if (!storage.offers(Rpc.CREATE) && !storage.volumes.containsKey(call.volumeId())) {
      storage.volumes.put(
          call.volumeId(),
          new Volume(storage.newFolder(), call.access().mode(), 0, Map.of(), Map.of()));
    }
    Volume volume = storage.existing(call.volumeId());
    storage.refresh(volume);
    if (storage.offers(Rpc.CREATE) && !call.volumeContext().equals(volume.context)) {
      throw Refusal.invalid("wrong volume context " + call.volumeContext());
    }
    checkAttachment(volume, call);
    for (Mount other : elsewhere(volume)) {
      if (volume.mode.singleNode()) {
        throw Refusal.outOfOrder("already mounted on " + other.host());
      }
    }
    return volume;
  }

  private void checkAttachment(Volume volume, Call call) {
    Attachment attachment = volume.attachments.get(node.host);
    boolean fenced = volume.mountsOn(node.host).stream().anyMatch(Mount::fenced);
    if (attachment == null && storage.offers(Rpc.ATTACH)) {
      // A host that was cut off cannot know that it has lost the volume.
      throw fenced || node.dead
          ? Refusal.error(Code.FAILED_PRECONDITION, "not attached")
          : Refusal.outOfOrder("not attached");
    }
    if (!call.publishContext().equals(attachment == null ? Map.of() : attachment.context())) {
      throw Refusal.invalid("wrong publish context " + call.publishContext());
    }
    if (fenced) {
      throw Refusal.outOfOrder("a fenced mount of an earlier attachment is still there");
    }
  }

  private void checkWriter(Volume volume) {
    Attachment attachment = volume.attachments.get(node.host);
    if (attachment != null && attachment.readOnly()) {
      throw Refusal.outOfOrder("attached read-only");
    }
    for (Mount other : elsewhere(volume)) {
      if (volume.mode == Access.Mode.MULTI_NODE_SINGLE_WRITER
          && !other.staging()
          && !other.readOnly()) {
        throw Refusal.outOfOrder("already has a writer on " + other.host());
      }
    }
  }

  /** Returns the volume if there may be something to unmount. */
  private Volume known(Call call) {
    Volume volume = storage.volumes.get(call.volumeId());
    if (volume != null) {
      storage.refresh(volume);
    }
    return volume == null || volume.mountsOn(node.host).isEmpty()
        ? storage.existing(call.volumeId())
        : volume;
  }

  private List<Mount> elsewhere(Volume volume) {
    return volume.mounts.stream()
        .filter(mount -> !mount.host().equals(node.host) && !mount.fenced())
        .toList();
  }

  private Optional<Mount> staged(Volume volume) {
    return volume.mountsOn(node.host).stream().filter(Mount::staging).findFirst();
  }

  private Optional<Mount> at(Volume volume, String path) {
    return volume.mountsOn(node.host).stream().filter(m -> m.path().equals(path)).findFirst();
  }

  private void mount(Volume volume, Mount mount) {
    node.mounter.mount(volume.folder, mount.path(), mount.readOnly());
    volume.mounts.add(mount);
  }

  private void unmount(Volume volume, Mount mount) {
    node.mounter.unmount(mount.path());
    volume.mounts.remove(mount);
  }

  private static String absolute(String path) {
    if (!path.startsWith("/")) {
      throw Refusal.invalid("no absolute path: \"" + path + "\"");
    }
    return path;
  }
}
