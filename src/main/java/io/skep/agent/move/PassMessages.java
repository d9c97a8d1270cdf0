package io.skep.agent.move;

import io.skep.agent.transfer.Link;
import io.skep.model.Immutable;
import io.skep.model.json.StoredJson;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Map;

/**
 * The JSON messages around the files of a pass (one round of copying in a volume move). The
 * receiver first sends its engine's {@code Confinement}, which has the UID and GID maps. The sender
 * replies with an {@link Offer}, the file tree of each offered volume, and {@code true} once it has
 * checked that the volumes are still the same. The receiver confirms with {@code true}.
 */
final class PassMessages {
  private static final int MAX_MESSAGE_BYTES = 4 << 20;

  /** The sender's volumes with their labels and IDs. A node of release 0.4.0 sends no IDs. */
  record Offer(Map<String, Map<String, String>> labels, Map<String, String> ids) {
    Offer {
      ids = Immutable.sortedOrEmpty(ids);
    }
  }

  private PassMessages() {}

  static <T> void write(Link link, T message) throws IOException {
    byte[] json = StoredJson.MAPPER.writeValueAsBytes(message);
    new DataOutputStream(link.out()).writeInt(json.length);
    link.out().write(json);
    link.out().flush();
  }

  static <T> T read(Link link, Class<T> type) throws IOException {
    DataInputStream in = new DataInputStream(link.in());
    int length = in.readInt();
    if (length < 0 || length > MAX_MESSAGE_BYTES) {
      throw new IOException(
          "a message of " + length + " bytes (expected: <= " + MAX_MESSAGE_BYTES + ")");
    }
    byte[] json = new byte[length];
    in.readFully(json);
    return StoredJson.MAPPER.readValue(json, type);
  }

  /** Adds the volume's name to an error. The cause still shows whether the connection failed. */
  static IOException withVolumeName(String volume, IOException error) {
    return new IOException("volume " + volume + ": " + error.getMessage(), error);
  }
}
