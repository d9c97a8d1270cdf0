package io.skep.agent.move;

import io.skep.agent.transfer.Link;
import io.skep.model.Immutable;
import io.skep.model.json.StoredJson;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Map;

/**
 * What the two nodes tell each other around the trees of a pass. The receiver begins with its
 * engine's {@code Confinement}. The sender answers with an {@link Offer}, the tree of each volume
 * in it, and {@code true} if it is sure of them; the receiver confirms that with {@code true}.
 */
final class PassMessages {
  private static final int LARGEST = 4 << 20;

  /** The volumes that the sender has, with their labels and IDs. A node of 0.4.0 sends no IDs. */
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
    if (length < 0 || length > LARGEST) {
      throw new IOException("a message of " + length + " bytes (expected: <= " + LARGEST + ")");
    }
    byte[] json = new byte[length];
    in.readFully(json);
    return StoredJson.MAPPER.readValue(json, type);
  }

  /** Returns the error with the volume's name. Its cause tells if the link has failed. */
  static IOException about(String volume, IOException error) {
    return new IOException("volume " + volume + ": " + error.getMessage(), error);
  }
}
