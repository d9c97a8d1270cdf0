package io.skep.journal.cassandra;

import io.skep.journal.EventUnreadableException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.apache.pekko.serialization.SerializerWithStringManifest;

/** Serializes encrypted ("sealed") events and snapshots for Cassandra's blob columns. */
public final class SealedSerializer extends SerializerWithStringManifest {
  /** Stored with every event; must never change. */
  static final int ID = 0x534b4c;

  private static final String EVENT_MANIFEST = "e1";
  private static final String SNAPSHOT_MANIFEST = "s1";
  private static final int FORMAT_VERSION = 1;

  /** Called by Pekko. */
  public SealedSerializer() {}

  @Override
  public int identifier() {
    return ID;
  }

  @Override
  public String manifest(Object object) {
    return switch (object) {
      case SealedEvent event -> EVENT_MANIFEST;
      case SealedSnapshot snapshot -> SNAPSHOT_MANIFEST;
      default -> throw new IllegalArgumentException(object.getClass().getName());
    };
  }

  @Override
  public byte[] toBinary(Object object) {
    var bytes = new ByteArrayOutputStream();
    try (var out = EncryptedBlob.versionedOutput(bytes, FORMAT_VERSION)) {
      switch (object) {
        case SealedEvent event -> {
          out.writeLong(event.index());
          out.writeLong(event.term());
          event.payload().writeTo(out);
        }
        case SealedSnapshot snapshot -> snapshot.payload().writeTo(out);
        default -> throw new IllegalArgumentException(object.getClass().getName());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  @Override
  public Object fromBinary(byte[] bytes, String manifest) {
    return switch (manifest) {
      case EVENT_MANIFEST -> readEvent(bytes);
      case SNAPSHOT_MANIFEST -> read(bytes, in -> new SealedSnapshot(EncryptedBlob.readFrom(in)));
      default ->
          throw new EventUnreadableException("sealed as " + manifest + ": a newer Skep wrote it");
    };
  }

  static SealedEvent readEvent(byte[] bytes) {
    return read(
        bytes, in -> new SealedEvent(in.readLong(), in.readLong(), EncryptedBlob.readFrom(in)));
  }

  private interface Decoder<T> {
    T readFrom(DataInputStream in) throws IOException;
  }

  private static <T> T read(byte[] bytes, Decoder<T> decoder) {
    try (var in = new DataInputStream(new ByteArrayInputStream(bytes))) {
      int version = in.readByte();
      if (version != FORMAT_VERSION) {
        throw new EventUnreadableException(
            "form " + version + " (expected: " + FORMAT_VERSION + "); a newer Skep wrote it");
      }
      return decoder.readFrom(in);
    } catch (IOException e) {
      throw new EventUnreadableException("a blob of " + bytes.length + " bytes is damaged", e);
    }
  }
}
