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
 * One local volume on one host. It is the current copy of those users whose slots have their home
 * there, and an old copy for the others.
 *
 * @param original the name that it had before a move set it aside; empty if it has its own
 * @param owner the labels of the service that has used it last, by which rights are judged
 * @param currentSince the index of the event that has last made it a slot's current copy
 * @param version the index of the last event that has changed this record
 * @param dataSince when the swarm first saw these data. A move or a restore keeps it, so it tells
 *     their backups from those of other data under the same name. Null until the record is stored.
 * @param lastBackup null if no job has backed up these data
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
   * What the node has last found.
   *
   * @param id the ID that is stored beside the volume's files; empty until the node reports one
   * @param movedTo the host that has the files in the state {@link CopyState#MOVED}; else empty
   * @param formerIds those of earlier volumes of this name on the host, the latest first
   * @param secondWriters the containers that run the same program on it at once
   */
  public record Content(
      String id,
      CopyState state,
      String movedTo,
      List<String> formerIds,
      List<String> secondWriters) {
    private static final int MAX_FORMER_IDS = 4;

    /** Copies the lists. */
    public Content {
      formerIds = List.copyOf(formerIds);
      secondWriters = List.copyOf(secondWriters);
    }

    /** Returns the content of a volume that its node has not reported yet. */
    public static Content of(CopyState state) {
      return new Content("", state, "", List.of(), List.of());
    }

    /**
     * Returns this content without its ID, which comes first among the former ones even if empty.
     */
    public Content unseen() {
      return state == CopyState.UNKNOWN && id.isEmpty()
          ? this
          : new Content(
              "",
              CopyState.UNKNOWN,
              "",
              Stream.concat(Stream.of(id), formerIds.stream()).limit(MAX_FORMER_IDS).toList(),
              secondWriters);
    }

    /** Returns the ID that the volume had when it was last seen; empty if there is none. */
    public String lastId() {
      return id.isEmpty() && !formerIds.isEmpty() ? formerIds.getFirst() : id;
    }

    /** Whether an ID is that of a volume which another one has followed, or may have. */
    public boolean isFormer(String other) {
      boolean isUnseen = id.isEmpty() && state != CopyState.GIVEN_UP;
      return !other.isEmpty() && formerIds.indexOf(other) >= (isUnseen ? 1 : 0);
    }

    /** Returns this content with another ID and state. */
    public Content with(String nextId, CopyState nextState, String nextMovedTo) {
      List<String> former =
          nextId.equals(id)
              ? formerIds
              : Stream.concat(Stream.of(id), formerIds.stream())
                  .filter(each -> !each.isEmpty() && !each.equals(nextId))
                  .limit(MAX_FORMER_IDS)
                  .toList();
      return new Content(nextId, nextState, nextMovedTo, former, secondWriters);
    }
  }

  /** Copies the collections. */
  public VolumeRecord {
    users = List.copyOf(users);
    owner = Immutable.sortedOrEmpty(owner);
  }

  /** Returns the record of a volume of which nothing is known yet. */
  public static VolumeRecord of(String name, DataHost host) {
    return new VolumeRecord(
        name, host, "", Content.of(CopyState.UNKNOWN), List.of(), Map.of(), 0, 0, null, null);
  }

  public CopyState state() {
    return content.state();
  }

  /** Returns the name under which tasks mount it, or have mounted it. */
  public String mountedName() {
    return original.isEmpty() ? name : original;
  }

  /** Returns the names of the services of its users, sorted. */
  public List<String> services() {
    return users.stream().map(SlotUse::service).distinct().sorted().toList();
  }

  public VolumeRecord with(Content next) {
    return new VolumeRecord(
        name, host, original, next, users, owner, currentSince, version, dataSince, lastBackup);
  }

  /** Returns the record with this user in place of the same one, or as a new one. */
  public VolumeRecord with(SlotUse user) {
    List<SlotUse> all = new ArrayList<>(users);
    all.replaceAll(each -> each.sameAs(user) ? user : each);
    if (!all.contains(user)) {
      all.add(user);
    }
    return withUsers(all);
  }

  public VolumeRecord withUsers(List<SlotUse> next) {
    return new VolumeRecord(
        name, host, original, content, next, owner, currentSince, version, dataSince, lastBackup);
  }

  /** Returns the record with each user changed by a function. */
  public VolumeRecord mapUsers(UnaryOperator<SlotUse> change) {
    return withUsers(users.stream().map(change).toList());
  }

  public VolumeRecord ownedBy(Map<String, String> labels) {
    return new VolumeRecord(
        name, host, original, content, users, labels, currentSince, version, dataSince, lastBackup);
  }

  public VolumeRecord on(DataHost next) {
    return new VolumeRecord(
        name, next, original, content, users, owner, currentSince, version, dataSince, lastBackup);
  }

  /** Returns the record of the volume that has got this one's files under another name. */
  public VolumeRecord setAsideAs(String next) {
    return new VolumeRecord(
        next,
        host,
        name,
        Content.of(CopyState.FILLED),
        users,
        owner,
        currentSince,
        version,
        dataSince,
        lastBackup);
  }

  public VolumeRecord madeCurrentAt(long index) {
    return new VolumeRecord(
        name, host, original, content, users, owner, index, version, dataSince, lastBackup);
  }

  public VolumeRecord at(long index) {
    return new VolumeRecord(
        name, host, original, content, users, owner, currentSince, index, dataSince, lastBackup);
  }

  /** Returns the record of data that began at a time, and have this backup. */
  public VolumeRecord withHistory(@Nullable Instant since, @Nullable LastBackup backup) {
    return new VolumeRecord(
        name, host, original, content, users, owner, currentSince, version, since, backup);
  }
}
