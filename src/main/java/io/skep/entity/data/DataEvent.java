package io.skep.entity.data;

import io.skep.model.DataHost;
import io.skep.model.Immutable;
import io.skep.model.data.CopyState;
import io.skep.model.data.SlotUse;
import io.skep.model.data.VolumeRecord;
import java.util.List;
import java.util.Map;

/**
 * A finding or a decision about local volumes. Each is the only event of its entity, and the view
 * folds them into its records.
 */
public sealed interface DataEvent {
  /** Returns the names of the services that the event concerns. */
  List<String> services();

  /**
   * The volume of an event.
   *
   * @param version that of the record on which the event was decided; it changes no later one
   */
  record Target(String volume, DataHost host, List<String> services, long version) {
    /** Copies the list. */
    public Target {
      services = List.copyOf(services);
    }

    /** Returns the target for a record, whose host may have a new node. */
    public static Target of(VolumeRecord record, DataHost host) {
      return new Target(record.name(), host, record.services(), record.version());
    }
  }

  /** An event of one volume. */
  sealed interface OfVolume extends DataEvent {
    Target target();

    @Override
    default List<String> services() {
      return target().services();
    }
  }

  /**
   * The node has the volume.
   *
   * @param replaced whether it is another volume than the recorded one, as after a restore
   */
  record VolumeSeen(Target target, String id, CopyState state, boolean replaced)
      implements OfVolume {}

  /** The node does not find the volume's files. */
  record VolumeLost(Target target, CopyState state, String movedTo) implements OfVolume {}

  /**
   * Tasks may start with an empty volume in place of a lost one.
   *
   * @param asked whether an operator has decided so; else the policy of the services has
   */
  record VolumeGivenUp(Target target, boolean asked) implements OfVolume {}

  /** The volume is gone, and no service needs it. */
  record VolumeDropped(Target target) implements OfVolume {}

  /** These containers run the same program on the volume; none if that has ended. */
  record SecondWritersSeen(Target target, List<String> containers) implements OfVolume {
    /** Copies the list. */
    public SecondWritersSeen {
      containers = List.copyOf(containers);
    }
  }

  /** A slot that waits for the node with its data may start on any node without them. */
  record SlotReleased(String service, long slot) implements DataEvent {
    @Override
    public List<String> services() {
      return List.of(service);
    }
  }

  /**
   * Slots return to older copies of their volumes on a host.
   *
   * @param replaced the names under which the host keeps what it had under the volumes' names
   */
  record SlotsReturned(DataHost host, List<Returned> volumes, Map<String, String> replaced)
      implements DataEvent {
    /** Copies the collections. */
    public SlotsReturned {
      volumes = List.copyOf(volumes);
      replaced = Immutable.sortedOrEmpty(replaced);
    }

    @Override
    public List<String> services() {
      return volumes.stream().map(each -> each.user().service()).distinct().toList();
    }
  }

  /**
   * A volume to which a slot returns.
   *
   * @param copy the name under which its files were kept; that of the volume if they had no other
   */
  record Returned(SlotUse user, String volume, String copy) {}

  /** An operator accepts that a service has left or lost data. */
  record LossAccepted(String service) implements DataEvent {
    @Override
    public List<String> services() {
      return List.of(service);
    }
  }
}
