package io.skep.cli.logs;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skep.cli.client.CommandFailed;
import io.skep.model.display.Sizes;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Collects log lines from several threads, and emits them sorted by time. Logs can exceed the heap,
 * so it spills sorted batches to temporary files and merges them.
 */
final class SortedLines {
  static final long BATCH_BYTES = 8L << 20;

  private static final int MAX_BATCHES = 512;
  private static final int LINE_OVERHEAD_BYTES = 100;

  private record Batch(FileChannel file, int lines) {}

  /** The next line of a batch during the merge. */
  private record Head(LogLine line, int batch, Iterator<LogLine> rest) {}

  private final long batchBytes;
  private final List<LogLine> lines = new ArrayList<>();
  private final List<Batch> batches = new ArrayList<>();
  private long bytes;

  SortedLines(long batchBytes) {
    this.batchBytes = batchBytes;
  }

  synchronized void add(LogLine line) {
    lines.add(line);
    bytes += LINE_OVERHEAD_BYTES + line.text().length();
    if (bytes >= batchBytes) {
      spill();
    }
  }

  /** Emits and removes all lines. Lines with the same time keep their order. */
  synchronized void drain(Consumer<LogLine> out) {
    lines.sort(Comparator.comparing(LogLine::time));
    Queue<Head> heads =
        new PriorityQueue<>(
            Comparator.comparing((Head head) -> head.line().time()).thenComparingInt(Head::batch));
    for (int i = 0; i <= batches.size(); i++) {
      advance(heads, i, i < batches.size() ? read(batches.get(i)) : lines.iterator());
    }
    for (Head next = heads.poll(); next != null; next = heads.poll()) {
      out.accept(next.line());
      advance(heads, next.batch(), next.rest());
    }
    try {
      for (Batch batch : batches) {
        batch.file().close();
      }
    } catch (IOException e) {
      throw failure(e);
    }
    batches.clear();
    lines.clear();
    bytes = 0;
  }

  private static void advance(Queue<Head> heads, int batch, Iterator<LogLine> rest) {
    if (rest.hasNext()) {
      heads.add(new Head(rest.next(), batch, rest));
    }
  }

  private void spill() {
    if (batches.size() >= MAX_BATCHES) {
      throw new CommandFailed(
          "the logs exceed %s; choose fewer lines with --since or --tail"
              .formatted(Sizes.text(MAX_BATCHES * batchBytes)));
    }
    lines.sort(Comparator.comparing(LogLine::time));
    try {
      FileChannel file =
          FileChannel.open(
              Files.createTempFile("skep-logs", ""),
              StandardOpenOption.READ,
              StandardOpenOption.WRITE,
              StandardOpenOption.DELETE_ON_CLOSE);
      batches.add(new Batch(file, lines.size()));
      var out = new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(file)));
      for (LogLine line : lines) {
        byte[] text = line.text().getBytes(UTF_8);
        Instant time = line.time();
        out.writeLong(time.getEpochSecond());
        out.writeInt(time.getNano());
        out.writeUTF(line.slot()); // the replica, such as web.1
        out.writeBoolean(line.isStderr());
        out.writeInt(text.length);
        out.write(text);
      }
      out.flush();
      file.position(0);
    } catch (IOException e) {
      throw failure(e);
    }
    lines.clear();
    bytes = 0;
  }

  private static Iterator<LogLine> read(Batch batch) {
    var in = new DataInputStream(new BufferedInputStream(Channels.newInputStream(batch.file())));
    return Stream.generate(() -> readLine(in)).limit(batch.lines()).iterator();
  }

  private static LogLine readLine(DataInputStream in) {
    try {
      return new LogLine(
          Instant.ofEpochSecond(in.readLong(), in.readInt()),
          in.readUTF(),
          in.readBoolean(),
          new String(in.readNBytes(in.readInt()), UTF_8));
    } catch (IOException e) {
      throw failure(e);
    }
  }

  private static CommandFailed failure(IOException e) {
    return new CommandFailed(
        "cannot sort the logs in a temporary file (%s); choose fewer lines with --since or --tail"
            .formatted(e.getMessage()));
  }
}
