package io.skep.state;

import io.skep.model.NodeId;
import io.skep.model.SlotData;
import io.skep.model.data.SlotUse;
import io.skep.model.data.VolumeRecord;
import io.skep.model.spec.LocalVolumes;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.PMap;
import org.pcollections.PSet;

/**
 * The records of all local volumes that services have used, one for each volume and node. A
 * record's users are the slots (replicas) that have mounted it. {@link DataHomes} says which node
 * has the current data (the "home") of each slot, and {@link LocalData} joins the two.
 *
 * @param byName the records by volume name and node
 * @param namesByService the names of the volumes that each service has used on any node
 */
public record VolumeRecords(
    PMap<String, PMap<NodeId, VolumeRecord>> byName, PMap<String, PSet<String>> namesByService) {
  static final VolumeRecords NONE = new VolumeRecords(HashTreePMap.empty(), HashTreePMap.empty());

  private static final Comparator<VolumeRecord> ORDER =
      Comparator.comparing(VolumeRecord::name).thenComparing(each -> each.host().id());

  public List<VolumeRecord> all() {
    return byName.values().stream()
        .flatMap(nodes -> nodes.values().stream())
        .sorted(ORDER)
        .toList();
  }

  public List<VolumeRecord> of(String service) {
    return namesByService.getOrDefault(service, HashTreePSet.empty()).stream()
        .flatMap(name -> named(name).values().stream())
        .filter(record -> record.users().stream().anyMatch(user -> user.service().equals(service)))
        .sorted(ORDER)
        .toList();
  }

  PMap<NodeId, VolumeRecord> named(String name) {
    return byName.getOrDefault(name, HashTreePMap.<NodeId, VolumeRecord>empty());
  }

  VolumeRecords with(VolumeRecord record) {
    PMap<String, PSet<String>> names = namesByService;
    for (String service : record.services()) {
      names =
          names.plus(
              service, names.getOrDefault(service, HashTreePSet.empty()).plus(record.name()));
    }
    return new VolumeRecords(
        byName.plus(record.name(), named(record.name()).plus(record.host().id(), record)), names);
  }

  VolumeRecords without(VolumeRecord record) {
    PMap<NodeId, VolumeRecord> others = named(record.name()).minus(record.host().id());
    PMap<String, PSet<String>> names = namesByService;
    for (String service : record.services()) {
      if (others.values().stream().noneMatch(other -> other.services().contains(service))) {
        PSet<String> remaining =
            names.getOrDefault(service, HashTreePSet.empty()).minus(record.name());
        names = remaining.isEmpty() ? names.minus(service) : names.plus(service, remaining);
      }
    }
    return new VolumeRecords(
        others.isEmpty() ? byName.minus(record.name()) : byName.plus(record.name(), others), names);
  }

  /**
   * Adds a record for each volume that only {@code homes} knows. Needed because the state snapshots
   * with which older releases replaced pruned events contain no volume records.
   */
  VolumeRecords withMissingFrom(DataHomes homes) {
    VolumeRecords all = this;
    for (String service : new TreeSet<>(homes.services().keySet())) {
      for (Map.Entry<Long, SlotData> slot : new TreeMap<>(homes.of(service)).entrySet()) {
        for (SlotData.Home home : slot.getValue().homes()) {
          VolumeRecord record =
              all.named(home.volume())
                  .getOrDefault(home.node(), VolumeRecord.of(home.volume(), home.host()));
          SlotUse user =
              new SlotUse(
                  service,
                  LocalData.UNKNOWN_SERVICE,
                  slot.getKey(),
                  home.source(),
                  SlotUse.Loss.NONE);
          if (!home.isNamed() // isNamed: declared by a label, but not used yet
              && LocalVolumes.isVolumeName(home.volume())
              && record.users().stream().noneMatch(user::isSameMount)) {
            all = all.with(record.with(user));
          }
        }
      }
    }
    return all;
  }
}
