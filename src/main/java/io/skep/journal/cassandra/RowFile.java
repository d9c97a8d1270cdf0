package io.skep.journal.cassandra;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The file format of {@link LocalTail}, the on-disk copy of the newest log rows: for each row its
 * length, its CRC-32C and its columns. Payloads stay encrypted.
 */
final class RowFile {
  private static final int FORMAT_VERSION = 1;
  private static final int MAX_ROW_BYTES = 1 << 28;

  private RowFile() {}

  static ByteBuffer encode(List<LogRow> rows) throws IOException {
    var all = new ByteArrayOutputStream();
    var out = new DataOutputStream(all);
    for (var row : rows) {
      byte[] columns = encodeRow(row);
      out.writeInt(columns.length);
      out.writeInt(checksum(columns));
      out.write(columns);
    }
    return ByteBuffer.wrap(all.toByteArray());
  }

  /** Reads a file up to the first row that a crash has left incomplete. */
  static List<LogRow> read(Path file) throws IOException {
    var rows = new ArrayList<LogRow>();
    try (var in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
      while (true) {
        int length = in.readInt();
        int checksum = in.readInt();
        byte[] columns = in.readNBytes(Math.clamp(length, 0, MAX_ROW_BYTES));
        if (columns.length == 0 || checksum(columns) != checksum || columns[0] != FORMAT_VERSION) {
          return rows;
        }
        rows.add(decodeRow(columns));
      }
    } catch (EOFException | NoSuchFileException ended) {
      return rows;
    }
  }

  private static byte[] encodeRow(LogRow row) throws IOException {
    var bytes = new ByteArrayOutputStream(row.size() + 100);
    var out = EncryptedBlob.versionedOutput(bytes, FORMAT_VERSION);
    out.writeLong(row.index());
    out.writeLong(row.term());
    out.writeInt(row.remainingInWrite()); // how many events of the same atomic write follow
    out.writeLong(row.writtenAt());
    out.writeUTF(row.persistenceId());
    out.writeLong(row.sequenceNr());
    out.writeUTF(row.writer()); // Pekko's ID for the persistent actor's instance
    out.writeUTF(row.adapterManifest());
    row.payload().writeTo(out);
    return bytes.toByteArray();
  }

  private static LogRow decodeRow(byte[] columns) throws IOException {
    var in = new DataInputStream(new ByteArrayInputStream(columns, 1, columns.length - 1));
    return new LogRow(
        in.readLong(),
        in.readLong(),
        in.readInt(),
        in.readLong(),
        in.readUTF(),
        in.readLong(),
        in.readUTF(),
        in.readUTF(),
        EncryptedBlob.readFrom(in));
  }

  private static int checksum(byte[] bytes) {
    var crc = new CRC32C();
    crc.update(bytes);
    return (int) crc.getValue();
  }
}
