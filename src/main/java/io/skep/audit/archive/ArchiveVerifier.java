package io.skep.audit.archive;

import io.skep.audit.proof.CompactRange;
import io.skep.audit.proof.EventRecord;
import io.skep.audit.proof.ExportStart;
import io.skep.audit.proof.ExportVerifier;
import io.skep.audit.proof.ExportVerifier.Earlier;
import io.skep.audit.proof.ExportVerifier.Verified;
import io.skep.audit.proof.ForgedException;
import io.skep.audit.proof.Gaps;
import io.skep.audit.proof.Hash;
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
 * newest file's signature has to be trusted. From 0.5.0 on, each file also signs the previous
 * file's key, and thereby vouches for that file's list of gaps (events without content). Needs
 * about 100 bytes per kept event, which is an event that a file repeats from outside its own range.
 */
public final class ArchiveVerifier implements ExportVerifier.Progress {
  private static final String RETENTION = EntityKind.HISTORY.persistenceId("");

  private final Archive archive;
  private final @Nullable Earlier earlier;
  private final ExportVerifier.Progress progress;
  private final List<String> problems = new ArrayList<>();

  /** The hashes that later files claim for their kept events, by index, until they are checked. */
  private final Map<Long, Hash> claimed = new HashMap<>();

  /** The hashes of retention events by index. Earlier pieces contain copies of these events. */
  private final Map<Long, Hash> records = new HashMap<>();

  private final List<Long> disputed = new ArrayList<>();
  private long done;
  private long size;
  private long emptied;
  private int pieces;

  /** The events without content that no trusted key has signed for. */
  private Gaps gaps = Gaps.NONE;

  /**
   * The outcome of the verification.
   *
   * @param whole the newest file's result, with the emptied events and unsigned gaps of all files;
   *     null if that file is invalid
   * @param problems one for each missing or invalid piece, oldest first
   */
  public record Result(@Nullable Verified whole, int pieces, List<String> problems) {}

  /**
   * Creates a single-use verifier.
   *
   * @param earlier a checkpoint that must be a prefix of the same log; null for none
   */
  public ArchiveVerifier(
      Archive archive, @Nullable Earlier earlier, ExportVerifier.Progress progress) {
    this.archive = archive;
    this.earlier = earlier;
    this.progress = progress;
  }

  /** Verifies an export and all pieces before it. Throws if the export itself is invalid. */
  public Result verify(InputStream export, List<VerifierKey> keys)
      throws IOException, ForgedException {
    Verified newest = ExportVerifier.verify(export, keys, earlier, this);
    done = newest.checkpoint().size() - newest.start().after();
    emptied = newest.emptied();
    gaps = newest.unsignedGaps();
    back(newest.start());
    return result(newest, "");
  }

  /** Verifies all pieces of the archive, which must not be empty. */
  public Result verify(List<VerifierKey> keys) {
    Piece last = archive.chain().getLast();
    Optional<Verified> newest = verify(last, keys, earlier, true);
    back(newest.map(Verified::start).orElseGet(() -> guessed(last.first())));
    return result(newest.orElse(null), " (if a later record does, also give an export as FILE)");
  }

  private Result result(@Nullable Verified newest, String hint) {
    try {
      if (problems.isEmpty()) {
        gaps.requireRecorded();
      }
    } catch (ForgedException e) {
      problems.add(e.getMessage() + hint);
    }
    return new Result(
        newest == null
            ? null
            : new Verified(
                newest.checkpoint(),
                newest.signers(),
                newest.last(),
                emptied,
                ExportStart.FIRST_EVENT,
                false,
                gaps),
        pieces,
        problems.reversed());
  }

  private void back(ExportStart from) {
    ExportStart next = from;
    boolean isVouchedFor = true;
    while (!next.piece().isEmpty() || next.after() > 0) {
      ExportStart start = next;
      Piece piece =
          Piece.named(start.piece())
              .filter(it -> start.after() == 0 || it.last() == start.after())
              .orElse(null);
      if (piece == null) {
        problems.add(
            "the file after event " + start.after() + " does not name the piece before it");
        next = guessed(start.after() + 1);
        continue;
      }
      boolean isWithin = earlier != null && earlier.checkpoint().size() <= piece.last();
      isVouchedFor &= start.signer() != null;
      Optional<Verified> verified =
          verify(
              piece,
              Optional.ofNullable(start.signer()).stream().toList(),
              isWithin ? earlier : null,
              isVouchedFor);
      if (start.after() > 0
          && verified
              .filter(it -> !it.checkpoint().root().equals(start.tree().root()))
              .isPresent()) {
        problems.add(piece + " is not of the history that follows it");
      }
      next = verified.map(Verified::start).orElseGet(() -> guessed(piece.first()));
    }
  }

  /** Finds a file's predecessor by name, if its header is unusable. Reports missing events. */
  private ExportStart guessed(long first) {
    Optional<Piece> before = archive.before(first);
    long last = before.map(Piece::last).orElse(0L);
    if (last + 1 < first) {
      problems.add("no piece has the events " + (last + 1) + " to " + (first - 1));
    }
    return new ExportStart(CompactRange.empty(), before.map(Piece::name).orElse(""), null);
  }

  /**
   * Verifies one piece.
   *
   * @param isTrusted whether its signer is trusted; if not, the signature of its gaps proves
   *     nothing
   */
  private Optional<Verified> verify(
      Piece piece, List<VerifierKey> keys, @Nullable Earlier within, boolean isTrusted) {
    try {
      Verified verified =
          archive.read(piece, export -> ExportVerifier.verify(export, keys, within, this));
      piece.requireContent(verified);
      if (!disputed.isEmpty()) {
        problems.add(piece + " and a later file disagree about event " + disputed.getFirst());
      }
      pieces++;
      emptied += verified.emptied();
      gaps = gaps.plus(isTrusted ? verified.unsignedGaps() : verified.gaps());
      return Optional.of(verified);
    } catch (ForgedException e) {
      problems.add(String.valueOf(e.getMessage()));
      return Optional.empty();
    } finally {
      disputed.clear();
      done += piece.last() - piece.first() + 1;
    }
  }

  @Override
  public void verified(long events, long ofFile) {
    size = Math.max(size, ofFile);
    progress.verified(done, size);
  }

  @Override
  public void event(EventRecord event, Hash leaf) {
    compare(event, claimed.remove(event.index()), leaf);
    if (event.entity().startsWith(RETENTION)) {
      records.put(event.index(), leaf);
    }
  }

  @Override
  public void kept(EventRecord event, Hash leaf) {
    Hash known = records.get(event.index());
    compare(event, known == null ? claimed.putIfAbsent(event.index(), leaf) : known, leaf);
  }

  private void compare(EventRecord event, @Nullable Hash known, Hash leaf) {
    if (known != null && !known.equals(leaf) && disputed.isEmpty()) {
      disputed.add(event.index());
    }
  }
}
