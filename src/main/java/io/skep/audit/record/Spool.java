package io.skep.audit.record;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonProcessingException;
import io.skep.entity.request.RequestServed;
import io.skep.files.AtomicFile;
import io.skep.files.Directories;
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
 * Holds the audit records that the leader has not confirmed, in memory and in a file to which each
 * change is appended as a line. A full or broken disk does not block requests: the records then
 * stay in memory only. Not thread-safe.
 */
final class Spool {
  private static final Logger LOG = LoggerFactory.getLogger(Spool.class);

  /** One change, with one field set: a request began or ended, or records were removed. */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  private record Line(
      @Nullable RequestRecord begun, @Nullable RequestRecord ended, @Nullable List<String> gone) {}

  private final Path file;
  private final long mostBytes;
  private final SequencedMap<String, RequestRecord> open = new LinkedHashMap<>();
  private final SequencedMap<String, RequestRecord> ended = new LinkedHashMap<>();
  private final Map<String, Integer> sizes = new HashMap<>();
  private long bytes;
  private long fileBytes;
  private @Nullable String broken;

  /** Counts the records dropped while full; updated only until it is handed out to be sent. */
  private @Nullable RequestRecord loss;

  /** Loads the file. Requests that were open when the daemon stopped get no outcome. */
  Spool(Path file, long mostBytes) {
    this.file = file;
    this.mostBytes = mostBytes;
    if (Files.exists(file)) {
      try {
        new String(Files.readAllBytes(file), StandardCharsets.UTF_8).lines().forEach(this::read);
        ended.putAll(open);
        open.clear();
        rewrite();
      } catch (IOException e) {
        failed(e);
      }
    }
  }

  private void read(String text) {
    try {
      apply(StoredJson.MAPPER.readValue(text, Line.class), text.length());
    } catch (JsonProcessingException torn) {
      LOG.warn("{}: skipped a line that is not whole", file);
    }
  }

  /** Syncs a record to disk before its request runs; returns false if the spool is full. */
  boolean begin(RequestRecord record) {
    if (isFull()) {
      loss =
          loss == null
              ? lossSince(record)
              : loss.times(Objects.requireNonNull(loss.served().repeated()) + 1);
      write(new Line(null, loss, null), false);
      return false;
    }
    loss = null;
    write(new Line(record, null, null), true);
    return true;
  }

  private static RequestRecord lossSince(RequestRecord first) {
    return new RequestRecord(
        first.id(),
        Principal.system("spool"),
        "spool is full",
        new RequestServed(
            "lose", "records", "", "", "", "", "", List.of(), "", first.served().at(), 200, 1L),
        null,
        null);
  }

  /** Completes a record and queues it for sending. */
  void end(RequestRecord record) {
    write(new Line(null, record, null), false);
  }

  /** Returns the oldest queued records, without removing them. */
  List<RequestRecord> next(int most) {
    List<RequestRecord> next = ended.values().stream().limit(most).toList();
    if (loss != null && next.contains(loss)) {
      loss = null;
    }
    return next;
  }

  void remove(List<RequestRecord> records) {
    write(new Line(null, null, records.stream().map(RequestRecord::id).toList()), false);
  }

  int waiting() {
    return ended.size();
  }

  boolean isFull() {
    return bytes >= mostBytes;
  }

  /** Returns the I/O error that left records out of the file; empty if it has them all. */
  Optional<String> broken() {
    return Optional.ofNullable(broken);
  }

  private void apply(Line line, int size) {
    if (line.begun() != null) {
      open.put(line.begun().id(), line.begun());
      resize(line.begun().id(), size);
    } else if (line.ended() != null) {
      open.remove(line.ended().id());
      ended.put(line.ended().id(), line.ended());
      resize(line.ended().id(), size);
    } else if (line.gone() != null) {
      for (String id : line.gone()) {
        open.remove(id);
        ended.remove(id);
        resize(id, 0);
        sizes.remove(id);
      }
    }
  }

  private void resize(String id, int size) {
    bytes += size - Objects.requireNonNullElse(sizes.put(id, size), 0);
  }

  private void write(Line line, boolean durably) {
    byte[] text = text(line);
    apply(line, text.length);
    try {
      if (broken != null || sizes.isEmpty() || fileBytes == 0 || fileBytes > 2 * mostBytes) {
        rewrite();
        return;
      }
      try (FileOutputStream out = new FileOutputStream(file.toFile(), true)) {
        out.write(text);
        fileBytes += text.length;
        if (durably) {
          out.getFD().sync();
        }
      }
    } catch (IOException e) {
      failed(e);
    }
  }

  private void rewrite() throws IOException {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    ended.values().forEach(each -> all.writeBytes(text(new Line(null, each, null))));
    open.values().forEach(each -> all.writeBytes(text(new Line(each, null, null))));
    if (all.size() == 0) {
      Files.deleteIfExists(file);
    } else if (Files.isDirectory(Directories.parent(file))) {
      // If the directory is missing, the node has left its swarm.
      AtomicFile.replace(file, all.toByteArray(), AtomicFile.PRIVATE);
    }
    fileBytes = all.size();
    broken = null;
  }

  private void failed(IOException e) {
    if (broken == null) {
      LOG.error("cannot write {}; records of requests are kept in memory: {}", file, e.toString());
    }
    broken = file + ": " + e;
  }

  private static byte[] text(Line line) {
    try {
      return (StoredJson.MAPPER.writeValueAsString(line) + "\n").getBytes(StandardCharsets.UTF_8);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("a record cannot be written as JSON", e);
    }
  }
}
