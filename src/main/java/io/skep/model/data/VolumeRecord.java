package io.skep.model.data;

import io.skep.model.DataHost;
import io.skep.model.Immutable;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The swarm's record of one local volume on one host. Its {@code users} are the slots (service
 * replicas) that have mounted it. For each, it is either the current copy of its data or an old
 * one.
 *
 * @param original the volume's name before a move between nodes renamed it; else empty
 * @param owner the labels of the service that used it last, for access control
 * @param currentSince the index of the event that last made it a slot's current copy
 * @param version the index of the last event that changed this record
 * @param dataSince when the swarm first saw this data; null until the record is stored. Survives a
 *     move or restore, and so separates this data's backups from others under the same name.
 * @param lastBackup null if no job has backed up this data
 */
public record VolumeRecord(
    String name,
    DataHost host,
    String original,
    Content content,
    List<SlotUse> users,
    Map<String, String> owner,
    long currentSince,
    long version,
    @Nullable Instant dataSince,
    @Nullable LastBackup lastBackup) {

  /**
   * The volume's state as its node last reported it.
   *
   * @param id the marker ID stored next to the volume's files; empty until the node reports one
   * @param movedTo the host that has the files if the state is {@link CopyState#MOVED}; else empty
   * @param formerIds the IDs of previous volumes of this name on the host, newest first
   * @param secondWriters the containers that run the same program on the volume concurrently
   */
  public record Content(
      String id,
      CopyState state,
      String movedTo,
      List<String> formerIds,
      List<String> secondWriters) {
    private static final int MAX_PREVIOUS_IDS = 4;

    public Content {
      formerIds = List.copyOf(formerIds);
      secondWriters = List.copyOf(secondWriters);
    }

    public static Content unreported(CopyState state) {
      return new Content("", state, "", List.of(), List.of());
    }

    /** Resets the state to unknown, and moves the ID, even if empty, to the previous IDs. */
    public Content invalidated() {
      return state == CopyState.UNKNOWN && id.isEmpty()
          ? this
          : new Content(
              "",
              CopyState.UNKNOWN,
              "",
              Stream.concat(Stream.of(id), formerIds.stream()).limit(MAX_PREVIOUS_IDS).toList(),
              secondWriters);
    }

    /** Returns the ID that the volume had when it was last seen; empty if there is none. */
    public String lastId() {
      return id.isEmpty() && !formerIds.isEmpty() ? formerIds.getFirst() : id;
    }

    /** Whether the ID belongs to a previous volume that has been, or may have been, replaced. */
    public boolean isPreviousId(String other) {
      // After invalidated(), the first former ID may still be current. GIVEN_UP: the data is lost.
      boolean isInvalidated = id.isEmpty() && state != CopyState.GIVEN_UP;
      return !other.isEmpty() && formerIds.indexOf(other) >= (isInvalidated ? 1 : 0);
    }

    /** Returns the content with a new ID and state; a replaced ID joins the previous IDs. */
    public Content with(String nextId, CopyState nextState, String nextMovedTo) {
      List<String> previousIds =
          nextId.equals(id)
              ? formerIds
              : Stream.concat(Stream.of(id), formerIds.stream())
                  .filter(each -> !each.isEmpty() && !each.equals(nextId))
                  .limit(MAX_PREVIOUS_IDS)
                  .toList();
      return new Content(nextId, nextState, nextMovedTo, previousIds, secondWriters);
    }
  }

  public VolumeRecord {
    users = List.copyOf(users);
    owner = Immutable.sortedOrEmpty(owner);
  }

  public static VolumeRecord of(String name, DataHost host) {
    return new VolumeRecord(
        name,
        host,
        "",
        Content.unreported(CopyState.UNKNOWN),
        List.of(),
        Map.of(),
        0,
        0,
        null,
        null);
  }

  public CopyState state() {
    return content.state();
  }

  /** Returns the name under which tasks mount the volume, or did so before it was renamed. */
  public String mountedName() {
    return original.isEmpty() ? name : original;
  }

  public List<String> services() {
    return users.stream().map(SlotUse::service).distinct().sorted().toList();
  }

  public VolumeRecord with(Content next) {
    return new VolumeRecord(
        name, host, original, next, users, owner, currentSince, version, dataSince, lastBackup);
  }

  /** Returns the record with this user added, or replacing the entry for the same mount. */
  public VolumeRecord with(SlotUse user) {
    List<SlotUse> all = new ArrayList<>(users);
    all.replaceAll(each -> each.isSameMount(user) ? user : each);
    if (!all.contains(user)) {
      all.add(user);
    }
    return withUsers(all);
  }

  public VolumeRecord withUsers(List<SlotUse> next) {
    return new VolumeRecord(
        name, host, original, content, next, owner, currentSince, version, dataSince, lastBackup);
  }

  public VolumeRecord mapUsers(UnaryOperator<SlotUse> change) {
    return withUsers(users.stream().map(change).toList());
  }

  public VolumeRecord withOwner(Map<String, String> labels) {
    return new VolumeRecord(
        name, host, original, content, users, labels, currentSince, version, dataSince, lastBackup);
  }

  public VolumeRecord withHost(DataHost next) {
    return new VolumeRecord(
        name, next, original, content, users, owner, currentSince, version, dataSince, lastBackup);
  }

  /** Returns the record for this volume's files after a move has renamed them out of the way. */
  public VolumeRecord renamedTo(String next) {
    return new VolumeRecord(
        next,
        host,
        name,
        Content.unreported(CopyState.FILLED),
        users,
        owner,
        currentSince,
        version,
        dataSince,
        lastBackup);
  }

  public VolumeRecord withCurrentSince(long index) {
    return new VolumeRecord(
        name, host, original, content, users, owner, index, version, dataSince, lastBackup);
  }

  public VolumeRecord withVersion(long index) {
    return new VolumeRecord(
        name, host, original, content, users, owner, currentSince, index, dataSince, lastBackup);
  }

  public VolumeRecord withDataHistory(@Nullable Instant since, @Nullable LastBackup backup) {
    return new VolumeRecord(
        name, host, original, content, users, owner, currentSince, version, since, backup);
  }
}
