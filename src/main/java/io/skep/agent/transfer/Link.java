package io.skep.agent.transfer;

import java.io.InputStream;
import java.io.OutputStream;

/** The connection between two nodes in a transfer. One thread may read while another writes. */
public interface Link {
  /** The data from the other node; ends when that node's {@link Carrier} has returned. */
  InputStream in();

  /** The buffered output to the other node; flushed when this node's carrier returns. */
  OutputStream out();

  /** Reports progress in bytes; the total is 0 while it is unknown. */
  void progress(long done, long total);
}
