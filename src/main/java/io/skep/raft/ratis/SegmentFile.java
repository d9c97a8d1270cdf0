package io.skep.raft.ratis;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.thirdparty.com.google.protobuf.WireFormat;
import org.jspecify.annotations.Nullable;

/**
 * The content of a file of the Raft log, in Ratis's format: a header of eight bytes, then records
 * that consist of a variable-length size, an entry and the CRC-32C of both. The rest is padded with
 * zeros.
 */
final class SegmentFile {
  static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.US_ASCII);
  private static final int CRC_BYTES = 4;
  private static final int SECTOR_BYTES = 512;
  private static final int NONE = -1;
  private static final int TERM_TAG = 0x08;
  private static final int INDEX_TAG = 0x10;

  /** The maximum size of an entry's term and index: two protobuf tags and two varints. */
  private static final int FIRST_FIELDS_BYTES = 22;

  private final byte[] bytes;
  private final int dataEnd;

  private SegmentFile(byte[] bytes) {
    this.bytes = bytes;
    this.dataEnd = endOfData(bytes);
  }

  static SegmentFile read(Path file) throws IOException {
    return new SegmentFile(Files.readAllBytes(file));
  }

  /** Whether the header is complete. A file without one, as left by a crash, has no entries. */
  boolean hasHeader() {
    return startsWithHeader(HEADER.length);
  }

  /** Whether the file is empty or contains only a part of the header. */
  boolean isBlank() {
    return dataEnd < HEADER.length && startsWithHeader(dataEnd);
  }

  boolean endsAt(int offset) {
    return offset >= dataEnd;
  }

  int dataEnd() {
    return dataEnd;
  }

  /** The end of the record that starts at {@code offset}, or -1 if the record is damaged. */
  int endOfRecord(int offset) {
    var size = sizeAt(offset);
    if (size == null || size.end() > bytes.length) {
      return NONE;
    }
    var crc = new CRC32C();
    crc.update(bytes, offset, (int) size.end() - CRC_BYTES - offset);
    return (int) crc.getValue() == intAt((int) size.end() - CRC_BYTES) ? (int) size.end() : NONE;
  }

  /** The Raft index of a record that {@link #endOfRecord} has accepted. */
  long indexAt(int offset) throws InvalidProtocolBufferException {
    return entryAt(offset).getIndex();
  }

  /** The entry of a record that {@link #endOfRecord} has accepted. */
  LogEntryProto entryAt(int offset) throws InvalidProtocolBufferException {
    var size = sizeAt(offset);
    if (size == null) {
      throw new IllegalArgumentException("offset: " + offset + " (expected: a whole record)");
    }
    return LogEntryProto.parseFrom(ByteBuffer.wrap(bytes, size.bodyOffset(), size.length()));
  }

  /**
   * Whether the damage at {@code offset} can result from a torn (interrupted) last write: bytes may
   * be missing (truncated or still zero) but not different, and no complete record may follow.
   */
  boolean isTornAt(int offset, long expectedRaftIndex) {
    if (hasValidRecordAfter(offset)
        || isOnlySizeDamaged(offset)
        || !startsLikeEntry(offset, expectedRaftIndex)) {
      return false;
    }
    var size = sizeAt(offset);
    if (size == null) {
      return bytes[offset] == 0 ? isZeroToSectorEnd(offset) : isTruncatedInSizeField(offset);
    }
    return size.end() > bytes.length
        || dataEnd <= size.end() - CRC_BYTES
        || hasZeroSector(offset, (int) size.end());
  }

  /** Whether the written part of the entry has the expected index, or is too short to tell. */
  private boolean startsLikeEntry(int offset, long expectedIndex) {
    var size = sizeAt(offset);
    if (size == null || dataEnd - size.bodyOffset() < FIRST_FIELDS_BYTES) {
      return true;
    }
    var input = CodedInputStream.newInstance(bytes, size.bodyOffset(), dataEnd - size.bodyOffset());
    try {
      if (input.readTag() != TERM_TAG) {
        return isZero(size.bodyOffset(), sectorEnd(size.bodyOffset()));
      }
      input.readUInt64();
      return input.readTag() == INDEX_TAG && input.readUInt64() == expectedIndex;
    } catch (IOException notAnEntry) {
      return false;
    }
  }

  private boolean isTruncatedInSizeField(int offset) {
    // A varint has up to 5 bytes, and all but the last are negative (high bit set).
    return dataEnd - offset < 5 && bytes[dataEnd - 1] < 0;
  }

  private boolean hasValidRecordAfter(int offset) {
    for (int at = offset + 1; at < dataEnd; at++) {
      var size = sizeAt(at);
      // Every entry starts with its term.
      if (size != null
          && size.end() <= bytes.length
          && bytes[size.bodyOffset()] == TERM_TAG
          && endOfRecord(at) != NONE) {
        return true;
      }
    }
    return false;
  }

  /** Whether the entry matches its checksum despite a wrong size; no torn write causes that. */
  private boolean isOnlySizeDamaged(int offset) {
    for (int prefix = 1; prefix <= 5 && offset + prefix < dataEnd; prefix++) {
      int bodyOffset = offset + prefix;
      if (bytes[bodyOffset] == TERM_TAG && bodyMatchesCrc(bodyOffset)) {
        return true;
      }
    }
    return false;
  }

  private boolean bodyMatchesCrc(int bodyOffset) {
    var input = CodedInputStream.newInstance(bytes, bodyOffset, bytes.length - bodyOffset);
    try {
      for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
        input.skipField(tag);
        int end = bodyOffset + input.getTotalBytesRead();
        if (WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED
            && end + CRC_BYTES <= bytes.length
            && crcOfEntry(bodyOffset, end) == intAt(end)) {
          return true;
        }
      }
      return false;
    } catch (IOException notAnEntry) {
      return false;
    }
  }

  private int crcOfEntry(int bodyOffset, int end) {
    var crc = new CRC32C();
    // The checksum also covers the size, as a varint.
    for (int rest = end - bodyOffset; ; rest >>>= 7) {
      if (rest < 0x80) {
        crc.update(rest);
        break;
      }
      crc.update((rest & 0x7f) | 0x80);
    }
    crc.update(bytes, bodyOffset, end - bodyOffset);
    return (int) crc.getValue();
  }

  private boolean hasZeroSector(int from, int to) {
    int first = (from + SECTOR_BYTES - 1) / SECTOR_BYTES * SECTOR_BYTES;
    for (int sector = first; sector + SECTOR_BYTES <= to; sector += SECTOR_BYTES) {
      if (isZero(sector, sector + SECTOR_BYTES)) {
        return true;
      }
    }
    return false;
  }

  private boolean isZeroToSectorEnd(int offset) {
    return isZero(offset, sectorEnd(offset));
  }

  private int sectorEnd(int offset) {
    return Math.min(bytes.length, (offset / SECTOR_BYTES + 1) * SECTOR_BYTES);
  }

  private boolean isZero(int from, int to) {
    for (int at = from; at < to; at++) {
      if (bytes[at] != 0) {
        return false;
      }
    }
    return true;
  }

  private boolean startsWithHeader(int length) {
    if (bytes.length < length) {
      return false;
    }
    for (int at = 0; at < length; at++) {
      if (bytes[at] != HEADER[at]) {
        return false;
      }
    }
    return true;
  }

  private int intAt(int offset) {
    return ByteBuffer.wrap(bytes).getInt(offset);
  }

  /** Parses a record's varint size field; null if the field is not valid. */
  private @Nullable SizeField sizeAt(int offset) {
    int length = 0;
    for (int at = offset, shift = 0; at < dataEnd && shift < 35; at++, shift += 7) {
      length |= (bytes[at] & 0x7f) << shift;
      if (bytes[at] >= 0) {
        return length > 0 ? new SizeField(at + 1, length) : null;
      }
    }
    return null;
  }

  private static int endOfData(byte[] bytes) {
    int end = bytes.length;
    while (end > 0 && bytes[end - 1] == 0) {
      end--;
    }
    return end;
  }

  /** The offset of an entry and its length according to the size field, in bytes. */
  private record SizeField(int bodyOffset, int length) {
    long end() {
      return (long) bodyOffset + length + CRC_BYTES;
    }
  }
}
