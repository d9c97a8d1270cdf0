package io.skep.raft.ratis;

import io.skep.external.files.Directories;
import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Properties;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a stopped Raft member the only one of its group, by appending a configuration entry to its
 * log, as a leader would after removing all other members.
 *
 * <p>Raft uses the latest configuration in the log, whether it is committed or not. So the member
 * elects itself at its next start and commits its whole log. A crash during the write leaves either
 * the old group or the new one, and repeating the write is harmless.
 */
public final class ForcedConfiguration {
  private static final Logger LOG = LoggerFactory.getLogger(ForcedConfiguration.class);

  /** How far to raise the term if the clock is behind a term that was forced earlier. */
  private static final long TERM_INCREMENT = 1_000_000;

  private ForcedConfiguration() {}

  /**
   * Raises the term and appends the configuration entry to the log in Ratis's {@code currentDir}.
   * {@code checkpoint} is the last index in the snapshot, or -1; the log may be purged up to it.
   */
  public static void write(
      RaftPeer self, Path currentDir, LogInspection.Extent log, long checkpoint)
      throws IOException {
    var meta = RaftMetadataFiles.metaFile(currentDir);
    long term = raiseTerm(meta);
    boolean endsBeforeCheckpoint = log.next() <= checkpoint;
    long index = Math.max(log.next(), checkpoint + 1);
    if (endsBeforeCheckpoint) {
      // The checkpoint includes all entries of such a log.
      LogInspection.removeAll(currentDir);
    }
    var entry =
        LogEntryProto.newBuilder()
            .setTerm(term)
            .setIndex(index)
            .setConfigurationEntry(
                RaftConfigurationProto.newBuilder().addPeers(self.getRaftPeerProto()))
            .build();
    append(LogInspection.appendPosition(currentDir, index), encodeRecord(entry));
    LOG.info("{} is the only member from entry {} and term {} on", self.getId(), index, term);
  }

  /**
   * Raises the term above all terms that other members may have led without this member knowing,
   * because its entries must be newer than theirs. The new term is the current time in
   * milliseconds. Elections never raise the term that fast, and if a backup is restored twice, the
   * later restore wins.
   *
   * <p>The term is written before the log entry. If the entry is missing after a crash, this only
   * looks like an election that failed.
   */
  private static long raiseTerm(Path meta) throws IOException {
    var properties = new Properties();
    properties.load(new StringReader(Files.readString(meta)));
    long storedTerm = Long.parseLong(properties.getProperty("term"));
    long now = System.currentTimeMillis();
    long term = now > storedTerm ? now : storedTerm + TERM_INCREMENT;
    RaftMetadataFiles.replace(meta, RaftMetadataFiles.encodeMeta(term, ""));
    return term;
  }

  private static void append(LogInspection.AppendPosition end, byte[] record) throws IOException {
    try (var channel =
        FileChannel.open(end.file(), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      channel.truncate(end.offset());
      channel.position(end.offset());
      if (end.offset() == 0) {
        writeAll(channel, SegmentFile.HEADER);
      }
      writeAll(channel, record);
      channel.force(true);
    }
    Directories.sync(Directories.parent(end.file()));
  }

  /** Encodes an entry as {@link SegmentFile} reads it: size, entry, and the CRC-32C of both. */
  private static byte[] encodeRecord(LogEntryProto entry) throws IOException {
    int length = entry.getSerializedSize();
    int checksumOffset = CodedOutputStream.computeUInt32SizeNoTag(length) + length;
    var bytes = new byte[checksumOffset + Integer.BYTES];
    var out = CodedOutputStream.newInstance(bytes, 0, checksumOffset);
    out.writeUInt32NoTag(length);
    entry.writeTo(out);
    out.flush();
    var crc = new CRC32C();
    crc.update(bytes, 0, checksumOffset);
    ByteBuffer.wrap(bytes).putInt(checksumOffset, (int) crc.getValue());
    return bytes;
  }

  private static void writeAll(FileChannel channel, byte[] bytes) throws IOException {
    var buffer = ByteBuffer.wrap(bytes);
    while (buffer.hasRemaining()) {
      channel.write(buffer);
    }
  }
}
