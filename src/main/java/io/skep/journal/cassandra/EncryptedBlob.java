package io.skep.journal.cassandra;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/** An encrypted payload, with the id and the (possibly empty) manifest of its Pekko serializer. */
record EncryptedBlob(int serializerId, String manifest, byte[] bytes) {

  void writeTo(DataOutputStream out) throws IOException {
    out.writeInt(serializerId);
    out.writeUTF(manifest);
    out.writeInt(bytes.length);
    out.write(bytes);
  }

  static EncryptedBlob readFrom(DataInputStream in) throws IOException {
    int serializerId = in.readInt();
    var manifest = in.readUTF();
    int length = in.readInt();
    var bytes = in.readNBytes(length);
    if (bytes.length != length) {
      throw new IOException(
          "truncated after " + bytes.length + " bytes (expected: " + length + ")");
    }
    return new EncryptedBlob(serializerId, manifest, bytes);
  }

  /** Returns a stream to which the format version has already been written. */
  static DataOutputStream versionedOutput(ByteArrayOutputStream target, int version)
      throws IOException {
    var out = new DataOutputStream(target);
    out.writeByte(version);
    return out;
  }
}
