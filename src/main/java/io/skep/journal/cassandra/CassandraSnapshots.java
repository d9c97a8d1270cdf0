package io.skep.journal.cassandra;

import com.typesafe.config.Config;
import io.skep.journal.JournalUnavailableException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.cassandra.snapshot.CassandraSnapshotStore;
import scala.Option;
import scala.concurrent.Future;
import scala.concurrent.Future$;
import scala.runtime.BoxedUnit;

/**
 * The snapshot store of pekko-persistence-cassandra with encrypted ("sealed") snapshots. They need
 * no protection against deposed leaders: an entity's state only reflects committed events, so a
 * snapshot from a deposed leader may be old but is never wrong.
 */
public final class CassandraSnapshots extends CassandraSnapshotStore {
  private final CassandraJournal journal =
      CassandraJournalExtension.get(context().system()).journal();

  /** Entities with a snapshot but no events, which Pekko allows but Skep never produces. */
  private final Set<String> withoutEvents = ConcurrentHashMap.newKeySet();

  /** Called by Pekko for each configured snapshot store. */
  public CassandraSnapshots(Config config, String path) {
    super(config, path);
  }

  @Override
  public Future<Option<SelectedSnapshot>> loadAsync(
      String persistenceId, SnapshotSelectionCriteria criteria) {
    var refusal = journal.whyUnavailable();
    if (refusal.isPresent()) {
      return failed(refusal.get());
    }
    if (!journal.leadership().isReady() || withoutEvents.contains(persistenceId)) {
      return super.loadAsync(persistenceId, criteria).map(this::decrypt, ec());
    }
    long last = journal.commits().sequenceRangeOf(persistenceId).last();
    return last == 0
        ? Future$.MODULE$.successful(Option.empty())
        : super.loadAsync(persistenceId, limitTo(last, criteria)).map(this::decrypt, ec());
  }

  /** Excludes snapshots after the entity's last sequence number: they include lost events. */
  private static SnapshotSelectionCriteria limitTo(long last, SnapshotSelectionCriteria criteria) {
    return new SnapshotSelectionCriteria(
        Math.min(last, criteria.maxSequenceNr()),
        criteria.maxTimestamp(),
        criteria.minSequenceNr(),
        criteria.minTimestamp());
  }

  private Option<SelectedSnapshot> decrypt(Option<SelectedSnapshot> found) {
    return found.map(this::decrypt);
  }

  private SelectedSnapshot decrypt(SelectedSnapshot stored) {
    var encryptedBlob = ((SealedSnapshot) stored.snapshot()).payload();
    var metadata = stored.metadata();
    return SelectedSnapshot.create(
        metadata,
        journal
            .encryptor()
            .readSnapshot(encryptedBlob, metadata.persistenceId(), metadata.sequenceNr()));
  }

  @Override
  public Future<BoxedUnit> saveAsync(SnapshotMetadata metadata, Object snapshot) {
    if (journal.commits().sequenceRangeOf(metadata.persistenceId()).last() == 0) {
      withoutEvents.add(metadata.persistenceId());
    }
    var encryptedBlob =
        journal
            .encryptor()
            .encryptSnapshot(snapshot, metadata.persistenceId(), metadata.sequenceNr());
    return super.saveAsync(metadata, new SealedSnapshot(encryptedBlob));
  }

  private static <T> Future<T> failed(JournalUnavailableException cause) {
    return Future$.MODULE$.failed(cause);
  }
}
