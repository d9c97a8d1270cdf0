package io.skep.entity.data;

import io.skep.model.DataHost;
import io.skep.model.Immutable;
import io.skep.model.data.CopyState;
import io.skep.model.data.SlotUse;
import io.skep.model.data.VolumeRecord;
import java.util.List;
import java.util.Map;

/**
 * An observation or a decision about node-local volumes. Each is the only event of its entity, and
 * updates the {@link VolumeRecord}s in the swarm's state. A slot is one replica of a service.
 */
public sealed interface DataEvent {
  List<String> services();

  /** An event's volume. The event is ignored unless the volume's record has this version. */
  record Target(String volume, DataHost host, List<String> services, long version) {
    public Target {
      services = List.copyOf(services);
    }

    /** Returns the target for a record; its host may have rejoined under a new node id. */
    public static Target of(VolumeRecord record, DataHost host) {
      return new Target(record.name(), host, record.services(), record.version());
    }
  }

  sealed interface OfVolume extends DataEvent {
    Target target();

    @Override
    default List<String> services() {
      return target().services();
    }
  }

  /** The node has the volume with this ID; {@code replaced} if it is not the recorded one. */
  record VolumeSeen(Target target, String id, CopyState state, boolean replaced)
      implements OfVolume {}

  /** The node cannot find the volume's files; {@code movedTo} is their new host, or empty. */
  record VolumeLost(Target target, CopyState state, String movedTo) implements OfVolume {}

  /**
   * Tasks may start with an empty volume in place of a lost one. {@code asked} is true if an
   * operator decided this, and false if the services' data policy label did.
   */
  record VolumeGivenUp(Target target, boolean asked) implements OfVolume {}

  /** The volume is gone, and no service needs it, so its record is deleted. */
  record VolumeDropped(Target target) implements OfVolume {}

  /** These containers run the same program on the volume concurrently; empty once that ends. */
  record SecondWritersSeen(Target target, List<String> containers) implements OfVolume {
    public SecondWritersSeen {
      containers = List.copyOf(containers);
    }
  }

  /** A slot that was waiting for the node with its data may start on any node, without the data. */
  record SlotReleased(String service, long slot) implements DataEvent {
    @Override
    public List<String> services() {
      return List.of(service);
    }
  }

  /**
   * Slots switch back to older copies of their volumes on a host. {@code replaced} maps the old to
   * the new name of each volume on the host that was renamed to make way.
   */
  record SlotsReturned(DataHost host, List<Returned> volumes, Map<String, String> replaced)
      implements DataEvent {
    public SlotsReturned {
      volumes = List.copyOf(volumes);
      replaced = Immutable.sortedOrEmpty(replaced);
    }

    @Override
    public List<String> services() {
      return volumes.stream().map(each -> each.user().service()).distinct().toList();
    }
  }

  /** A volume that a slot ({@code user}) switches back to, and its old copy's stored name. */
  record Returned(SlotUse user, String volume, String copy) {}

  /** An operator accepted that a service has lost data, or left data behind on another node. */
  record LossAccepted(String service) implements DataEvent {
    @Override
    public List<String> services() {
      return List.of(service);
    }
  }
}
