package io.skep.agent.transfer;

import java.io.InputStream;
import java.io.OutputStream;

/** The connection for an image or volume transfer between nodes. One thread may read, one write. */
public interface Link {
  /** The data from the other node; ends when its sending or receiving {@link Carrier} returns. */
  InputStream in();

  /** The buffered output to the other node; flushed when this node's {@link Carrier} returns. */
  OutputStream out();

  /** Reports progress in bytes; the total is 0 while it is unknown. */
  void progress(long done, long total);
}
