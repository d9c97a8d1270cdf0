package io.skep.audit.archive;

import io.skep.audit.proof.CompactRange;
import io.skep.audit.proof.EventRecord;
import io.skep.audit.proof.ExportStart;
import io.skep.audit.proof.ExportVerifier;
import io.skep.audit.proof.ExportVerifier.KnownCheckpoint;
import io.skep.audit.proof.ExportVerifier.Verified;
import io.skep.audit.proof.Gaps;
import io.skep.audit.proof.Hash;
import io.skep.audit.proof.VerificationException;
import io.skep.audit.proof.VerifierKey;
import io.skep.model.EntityKind;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Verifies that the files of the event archive (its pieces), and optionally an export that follows
 * them, form one unaltered log.
 *
 * <p>It works backwards: each file's Merkle root must match the start of the next file, so only the
 * newest file's signature has to be trusted. From Skep 0.5.0 on, each file also signs the previous
 * file's key, and thereby vouches for that file's list of gaps: emptied events, whose content
 * history retention has erased. A retention event records such an erasure. Needs about 100 bytes
 * per kept event, which is an event that a file repeats from outside its own range.
 */
public final class ArchiveVerifier implements ExportVerifier.Progress {
  private static final String RETENTION_ID_PREFIX = EntityKind.HISTORY.persistenceId("");

  private final Archive archive;
  private final @Nullable KnownCheckpoint knownCheckpoint;
  private final ExportVerifier.Progress progress;
  private final List<String> problems = new ArrayList<>();

  /** The hashes that later files claim for their kept events, by index, until they are checked. */
  private final Map<Long, Hash> claimedHashes = new HashMap<>();

  /** The hashes of retention events by index. Earlier pieces contain copies of these events. */
  private final Map<Long, Hash> retentionHashes = new HashMap<>();

  private final List<Long> conflictingIndexes = new ArrayList<>();
  private long verifiedEvents;
  private long totalEvents;
  private long emptiedEvents;
  private int verifiedPieces;

  /** The events without content that no trusted key has signed for. */
  private Gaps gaps = Gaps.NONE;

  /**
   * The outcome, with one problem per missing or invalid piece, oldest first. {@code combined} is
   * the newest file's result (null if invalid), with all files' emptied events and unsigned gaps.
   */
  public record Result(@Nullable Verified combined, int verifiedPieces, List<String> problems) {}

  /** For one use. A known checkpoint (a log size and root saved earlier) must match the log. */
  public ArchiveVerifier(
      Archive archive,
      @Nullable KnownCheckpoint knownCheckpoint,
      ExportVerifier.Progress progress) {
    this.archive = archive;
    this.knownCheckpoint = knownCheckpoint;
    this.progress = progress;
  }

  /** Verifies an export and all pieces before it. Throws if the export itself is invalid. */
  public Result verify(InputStream export, List<VerifierKey> keys)
      throws IOException, VerificationException {
    Verified newest = ExportVerifier.verify(export, keys, knownCheckpoint, this);
    verifiedEvents = newest.checkpoint().size() - newest.start().archivedIndex();
    emptiedEvents = newest.emptiedEvents();
    gaps = newest.unsignedGaps();
    verifyBackwards(newest.start());
    return result(newest, "");
  }

  /** Verifies all pieces of the archive, which must not be empty. */
  public Result verify(List<VerifierKey> keys) {
    Piece last = archive.chain().getLast();
    Optional<Verified> newest = verify(last, keys, knownCheckpoint, true);
    verifyBackwards(newest.map(Verified::start).orElseGet(() -> guessStart(last.firstIndex())));
    return result(newest.orElse(null), " (if a later record does, also give an export as FILE)");
  }

  private Result result(@Nullable Verified newest, String hint) {
    try {
      if (problems.isEmpty()) {
        gaps.requireRecorded(); // a retention event must account for them
      }
    } catch (VerificationException e) {
      problems.add(e.getMessage() + hint);
    }
    return new Result(
        newest == null
            ? null
            : new Verified(
                newest.checkpoint(),
                newest.signers(),
                newest.lastEventTime(),
                emptiedEvents,
                ExportStart.FIRST_EVENT,
                false,
                gaps),
        verifiedPieces,
        problems.reversed());
  }

  private void verifyBackwards(ExportStart from) {
    ExportStart next = from;
    boolean isVouchedFor = true;
    while (!next.previousFile().isEmpty() || next.archivedIndex() > 0) {
      ExportStart start = next;
      Piece piece =
          Piece.parse(start.previousFile())
              .filter(it -> start.archivedIndex() == 0 || it.lastIndex() == start.archivedIndex())
              .orElse(null);
      if (piece == null) {
        problems.add(
            "the file after event " + start.archivedIndex() + " does not name the piece before it");
        next = guessStart(start.archivedIndex() + 1);
        continue;
      }
      boolean coversCheckpoint =
          knownCheckpoint != null && knownCheckpoint.checkpoint().size() <= piece.lastIndex();
      isVouchedFor &= start.signer() != null;
      Optional<Verified> verified =
          verify(
              piece,
              Optional.ofNullable(start.signer()).stream().toList(),
              coversCheckpoint ? knownCheckpoint : null,
              isVouchedFor);
      if (start.archivedIndex() > 0
          && verified
              .filter(it -> !it.checkpoint().root().equals(start.tree().root()))
              .isPresent()) {
        problems.add(piece + " is not of the history that follows it");
      }
      next = verified.map(Verified::start).orElseGet(() -> guessStart(piece.firstIndex()));
    }
  }

  /** Finds a file's predecessor by name, if its header is unusable. Reports missing events. */
  private ExportStart guessStart(long first) {
    Optional<Piece> before = archive.pieceBefore(first);
    long last = before.map(Piece::lastIndex).orElse(0L);
    if (last + 1 < first) {
      problems.add("no piece has the events " + (last + 1) + " to " + (first - 1));
    }
    return new ExportStart(CompactRange.empty(), before.map(Piece::name).orElse(""), null);
  }

  /** Verifies one piece. Unless its signer is trusted, the signature of its gaps proves nothing. */
  private Optional<Verified> verify(
      Piece piece,
      List<VerifierKey> keys,
      @Nullable KnownCheckpoint knownCheckpoint,
      boolean isTrusted) {
    try {
      Verified verified =
          archive.read(piece, export -> ExportVerifier.verify(export, keys, knownCheckpoint, this));
      piece.requireMatches(verified);
      if (!conflictingIndexes.isEmpty()) {
        problems.add(
            piece + " and a later file disagree about event " + conflictingIndexes.getFirst());
      }
      verifiedPieces++;
      emptiedEvents += verified.emptiedEvents();
      gaps = gaps.plus(isTrusted ? verified.unsignedGaps() : verified.gaps());
      return Optional.of(verified);
    } catch (VerificationException e) {
      problems.add(String.valueOf(e.getMessage()));
      return Optional.empty();
    } finally {
      conflictingIndexes.clear();
      verifiedEvents += piece.lastIndex() - piece.firstIndex() + 1;
    }
  }

  @Override
  public void onProgress(long events, long logSize) {
    totalEvents = Math.max(totalEvents, logSize);
    progress.onProgress(verifiedEvents, totalEvents);
  }

  @Override
  public void onEvent(EventRecord event, Hash leaf) {
    compare(event, claimedHashes.remove(event.index()), leaf);
    if (event.entity().startsWith(RETENTION_ID_PREFIX)) {
      retentionHashes.put(event.index(), leaf);
    }
  }

  @Override
  public void onKeptEvent(EventRecord event, Hash leaf) {
    Hash known = retentionHashes.get(event.index());
    compare(event, known == null ? claimedHashes.putIfAbsent(event.index(), leaf) : known, leaf);
  }

  private void compare(EventRecord event, @Nullable Hash known, Hash leaf) {
    if (known != null && !known.equals(leaf) && conflictingIndexes.isEmpty()) {
      conflictingIndexes.add(event.index());
    }
  }
}
