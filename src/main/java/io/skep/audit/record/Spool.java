package io.skep.audit.record;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonProcessingException;
import io.skep.entity.request.RequestServed;
import io.skep.external.files.AtomicFile;
import io.skep.external.files.Directories;
import io.skep.model.Principal;
import io.skep.model.json.StoredJson;
import java.io.ByteArrayOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds this node's audit records of API requests until the leader has confirmed them, in memory
 * and in a file to which each change is appended as a line. A full or broken disk does not block
 * requests: the records then stay in memory only. Not thread-safe.
 */
final class Spool {
  private static final Logger LOG = LoggerFactory.getLogger(Spool.class);

  /** One change, with one field set: a request began or ended, or records were removed. */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  private record Line(
      @Nullable RequestRecord begun, @Nullable RequestRecord ended, @Nullable List<String> gone) {}

  private final Path file;
  private final long maxBytes;
  private final SequencedMap<String, RequestRecord> inProgress = new LinkedHashMap<>();
  private final SequencedMap<String, RequestRecord> ended = new LinkedHashMap<>();
  private final Map<String, Integer> sizes = new HashMap<>();
  private long bytes;
  private long fileBytes;
  private @Nullable String ioError;

  /** Counts the records dropped while the spool is full; final once {@link #next} returns it. */
  private @Nullable RequestRecord lossRecord;

  /** Loads the file. Requests that were open when the daemon stopped get no outcome. */
  Spool(Path file, long maxBytes) {
    this.file = file;
    this.maxBytes = maxBytes;
    if (Files.exists(file)) {
      try {
        new String(Files.readAllBytes(file), StandardCharsets.UTF_8)
            .lines()
            .forEach(this::replayLine);
        ended.putAll(inProgress);
        inProgress.clear();
        rewrite();
      } catch (IOException e) {
        onIoError(e);
      }
    }
  }

  private void replayLine(String text) {
    try {
      apply(StoredJson.MAPPER.readValue(text, Line.class), text.length());
    } catch (JsonProcessingException torn) {
      LOG.warn("{}: skipped a line that is not whole", file);
    }
  }

  /** Syncs a record to disk before its request runs; returns false if the spool is full. */
  boolean begin(RequestRecord record) {
    if (isFull()) {
      lossRecord =
          lossRecord == null
              ? newLossRecord(record)
              : lossRecord.withCount(Objects.requireNonNull(lossRecord.served().repeated()) + 1);
      write(new Line(null, lossRecord, null), false);
      return false;
    }
    lossRecord = null;
    write(new Line(record, null, null), true);
    return true;
  }

  /** Returns a record with the action "lose" and a {@code repeated} count of 1. */
  private static RequestRecord newLossRecord(RequestRecord first) {
    return new RequestRecord(
        first.id(),
        Principal.system("spool"),
        "spool is full",
        new RequestServed(
            "lose", "records", "", "", "", "", "", List.of(), "", first.served().at(), 200, 1L),
        null,
        null);
  }

  void end(RequestRecord record) {
    write(new Line(null, record, null), false);
  }

  /** Returns the oldest queued records, without removing them. */
  List<RequestRecord> next(int max) {
    List<RequestRecord> next = ended.values().stream().limit(max).toList();
    if (lossRecord != null && next.contains(lossRecord)) {
      lossRecord = null;
    }
    return next;
  }

  void remove(List<RequestRecord> records) {
    write(new Line(null, null, records.stream().map(RequestRecord::id).toList()), false);
  }

  int pendingCount() {
    return ended.size();
  }

  boolean isFull() {
    return bytes >= maxBytes;
  }

  /** Returns the I/O error that left records out of the file; empty if it has them all. */
  Optional<String> ioError() {
    return Optional.ofNullable(ioError);
  }

  private void apply(Line line, int size) {
    if (line.begun() != null) {
      inProgress.put(line.begun().id(), line.begun());
      resize(line.begun().id(), size);
    } else if (line.ended() != null) {
      inProgress.remove(line.ended().id());
      ended.put(line.ended().id(), line.ended());
      resize(line.ended().id(), size);
    } else if (line.gone() != null) {
      for (String id : line.gone()) {
        inProgress.remove(id);
        ended.remove(id);
        resize(id, 0);
        sizes.remove(id);
      }
    }
  }

  private void resize(String id, int size) {
    bytes += size - Objects.requireNonNullElse(sizes.put(id, size), 0);
  }

  private void write(Line line, boolean sync) {
    byte[] text = encode(line);
    apply(line, text.length);
    try {
      if (ioError != null || sizes.isEmpty() || fileBytes == 0 || fileBytes > 2 * maxBytes) {
        rewrite();
        return;
      }
      try (FileOutputStream out = new FileOutputStream(file.toFile(), true)) {
        out.write(text);
        fileBytes += text.length;
        if (sync) {
          out.getFD().sync();
        }
      }
    } catch (IOException e) {
      onIoError(e);
    }
  }

  private void rewrite() throws IOException {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    ended.values().forEach(each -> all.writeBytes(encode(new Line(null, each, null))));
    inProgress.values().forEach(each -> all.writeBytes(encode(new Line(each, null, null))));
    if (all.size() == 0) {
      Files.deleteIfExists(file);
    } else if (Files.isDirectory(Directories.parent(file))) {
      // If the directory is missing, the node has left its swarm.
      AtomicFile.replace(file, all.toByteArray(), AtomicFile.PRIVATE);
    }
    fileBytes = all.size();
    ioError = null;
  }

  private void onIoError(IOException e) {
    if (ioError == null) {
      LOG.error("cannot write {}; records of requests are kept in memory: {}", file, e.toString());
    }
    ioError = file + ": " + e;
  }

  private static byte[] encode(Line line) {
    try {
      return (StoredJson.MAPPER.writeValueAsString(line) + "\n").getBytes(StandardCharsets.UTF_8);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("a record cannot be written as JSON", e);
    }
  }
}
