package io.skep.protocol;

import java.io.IOException;
import java.util.List;

/** A connection that carries whole messages. One thread may read while another writes. */
public interface MessageChannel {
  /** Blocks for the next message; throws {@code EOFException} if the other end has closed. */
  byte[] read(int maxBytes) throws IOException;

  /** Sends messages. Blocks while the other end does not read. */
  void write(List<byte[]> messages) throws IOException;

  /** Tells the other end that no message follows. Does not block. */
  void endOutput();

  /** Closes the connection immediately, so that reads and writes fail. */
  void close();
}
