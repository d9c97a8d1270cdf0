package io.skep.bench;

import io.skep.audit.eventtree.EventTree;
import io.skep.audit.eventtree.Export;
import io.skep.audit.proof.ExportVerifier;
import io.skep.audit.proof.SignerKey;
import io.skep.audit.proof.VerificationException;
import io.skep.journal.raft.LongLog;
import io.skep.journal.raft.RaftJournal;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Measures the Merkle tree over the events: how much slower the journal writes while the tree
 * follows, and how long an export and its verification take. Arguments: a new directory, the number
 * of events, and how many of them are written at once.
 */
public final class ProofBench {
  private static final PrintStream OUT = new PrintStream(System.out, true, StandardCharsets.UTF_8);
  private static final int ROUNDS = 3;

  private ProofBench() {}

  /** Runs it. */
  public static void main(String[] args)
      throws IOException, InterruptedException, VerificationException {
    Path dir = Files.createDirectory(Path.of(args[0]));
    long events = Long.parseLong(args[1]);
    int writers = Integer.parseInt(args[2]);
    write(dir.resolve("warm-up"), events, writers, true);
    for (int round = 0; round < ROUNDS; round++) {
      double without = write(dir.resolve("without" + round), events, writers, false);
      double with = write(dir.resolve("with" + round), events, writers, true);
      OUT.printf(
          "%,.0f events/s without the tree, %,.0f with it: %.2f%n", without, with, with / without);
    }
    System.exit(0);
  }

  /** Writes a new log and returns the events per second. */
  private static double write(Path dir, long events, int writers, boolean withTree)
      throws IOException, InterruptedException, VerificationException {
    try (RaftJournal journal = LongLog.open(dir)) {
      if (!withTree) {
        return write(journal, events, writers);
      }
      try (EventTree tree =
          EventTree.open(journal.log(), dir.resolve("tree"), SignerKey.create("skep/bench"))) {
        double rate = write(journal, events, writers);
        export(tree, dir.resolve("export.gz"));
        return rate;
      }
    }
  }

  private static double write(RaftJournal journal, long events, int writers) {
    long begun = System.nanoTime();
    LongLog.append(journal, new CrashLoops(), events, writers);
    return events / seconds(begun);
  }

  private static void export(EventTree tree, Path file)
      throws IOException, InterruptedException, VerificationException {
    long begun = System.nanoTime();
    Export export = tree.awaitSigned(Duration.ofMinutes(10)).export();
    double late = seconds(begun);
    try (OutputStream out = Files.newOutputStream(file)) {
      for (Optional<byte[]> next = export.next(); next.isPresent(); next = export.next()) {
        out.write(next.get());
      }
    }
    double exported = seconds(begun);
    try (InputStream in = Files.newInputStream(file)) {
      long size = ExportVerifier.verify(in, List.of(), null, (done, all) -> {}).checkpoint().size();
      OUT.printf(
          "  the tree was %.1f s late; exported %,.0f events/s, %d bytes each; verified %,.0f/s%n",
          late,
          size / (exported - late),
          Files.size(file) / size,
          size / (seconds(begun) - exported));
    }
  }

  private static double seconds(long begun) {
    return (System.nanoTime() - begun) / 1e9;
  }
}
