package io.skep.raft.ratis;

import io.skep.external.files.AtomicFile;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Properties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps copies of the two files in which Ratis stores the member's term and vote ({@code
 * raft-meta}) and its group configuration ({@code raft-meta.conf}).
 *
 * <p>Ratis writes a temporary file and renames it, but it does so even if the disk is full and the
 * temporary file is empty. Without the first file a member cannot start; without the second it
 * would consider itself the only member of its group. Damaged files are restored from the copies.
 */
public final class RaftMetadataFiles {
  private static final Logger LOG = LoggerFactory.getLogger(RaftMetadataFiles.class);
  private static final String META = "raft-meta";
  private static final String CONFIGURATION = "raft-meta.conf";
  private static final String BOOTSTRAP = "raft-meta.bootstrap";
  private static final String TERM = "term";
  private static final String VOTE = "votedFor";

  /** More terms than can have passed since the last copy, which lags by at most a second. */
  private static final long TERM_MARGIN = 1_000;

  private final Path directory;
  private final Map<String, FileTime> modifiedTimesOfCopies = new HashMap<>();

  /** {@code directory} is the one that Ratis names {@code current}. */
  public RaftMetadataFiles(Path directory) {
    this.directory = directory;
  }

  public static Path metaFile(Path directory) {
    return directory.resolve(META);
  }

  /** Copies the files that have changed since the last call. Can be called often. */
  public void backUp() {
    backUp(META);
    backUp(CONFIGURATION);
  }

  private void backUp(String name) {
    var file = directory.resolve(name);
    try {
      var modifiedTime = Files.getLastModifiedTime(file);
      if (!modifiedTime.equals(modifiedTimesOfCopies.get(name)) && isComplete(file)) {
        replace(directory.resolve(name + ".kept"), Files.readAllBytes(file));
        modifiedTimesOfCopies.put(name, modifiedTime);
      }
    } catch (IOException e) {
      // The file does not exist yet or the disk is full. The old copy stays until the next call.
      LOG.debug("could not copy {}", file, e);
    }
  }

  /**
   * Restores damaged files from their copies, or throws {@link LogCorruptException} without a copy.
   * The member's last vote may be lost, so it continues in a higher term, in which it has not
   * voted. {@code newestTerm} is the latest term that this process has seen, or -1 at its start.
   */
  public void repair(long newestTerm, String memberId) throws IOException {
    // Every start supplies the initial members, and Ratis refuses a damaged record of them.
    Files.deleteIfExists(directory.resolve(BOOTSTRAP));
    var configuration = directory.resolve(CONFIGURATION);
    if (Files.exists(configuration) && !isComplete(configuration)) {
      replace(configuration, readCopy(configuration));
      LOG.warn("{} was incomplete, as after a full disk; restored from its copy", configuration);
    }
    var meta = metaFile(directory);
    if (Files.exists(meta) && !isComplete(meta)) {
      long copiedTerm = parseTerm(new String(readCopy(meta), StandardCharsets.UTF_8)).getAsLong();
      long term = newestTerm >= copiedTerm ? newestTerm : copiedTerm + TERM_MARGIN;
      replace(meta, encodeMeta(term, memberId));
      LOG.warn("{} was incomplete, as after a full disk; continuing in term {}", meta, term);
    }
  }

  private byte[] readCopy(Path file) throws IOException {
    var copy = file.resolveSibling(file.getFileName() + ".kept");
    if (!Files.exists(copy)) {
      throw new LogCorruptException(file, 0, "it is incomplete and there is no copy of it");
    }
    return Files.readAllBytes(copy);
  }

  private static boolean isComplete(Path file) throws IOException {
    if (file.endsWith(META)) {
      return parseTerm(Files.readString(file)).isPresent();
    }
    try (var in = new FileInputStream(file.toFile())) {
      return LogEntryProto.parseFrom(in).getConfigurationEntry().getPeersCount() > 0;
    } catch (InvalidProtocolBufferException truncated) {
      LOG.debug("{} is not whole", file, truncated);
      return false;
    }
  }

  private static OptionalLong parseTerm(String text) throws IOException {
    var properties = new Properties();
    properties.load(new StringReader(text));
    var term = properties.getProperty(TERM, "");
    return text.endsWith("\n") && properties.containsKey(VOTE) && term.matches("\\d{1,18}")
        ? OptionalLong.of(Long.parseLong(term))
        : OptionalLong.empty();
  }

  /** Encodes a term and the vote cast in it, in the format of {@code raft-meta}. */
  public static byte[] encodeMeta(long term, String vote) throws IOException {
    var properties = new Properties();
    properties.setProperty(TERM, Long.toString(term));
    properties.setProperty(VOTE, vote);
    var text = new StringWriter();
    properties.store(text, null);
    return text.toString().getBytes(StandardCharsets.UTF_8);
  }

  /** Replaces a file, with the permissions that Ratis gives it. */
  public static void replace(Path file, byte[] bytes) throws IOException {
    AtomicFile.replace(file, bytes, AtomicFile.PUBLIC);
  }
}
