package io.skep.agent.transfer;

import java.io.InputStream;
import java.io.OutputStream;

/** The connection between the two carriers of a transfer. One thread may read while one writes. */
public interface Link {
  /** Returns what the other carrier writes; it ends when that carrier has returned. */
  InputStream in();

  /** Returns the buffered way to the other carrier; it is flushed when this carrier returns. */
  OutputStream out();

  /** Says how far the transfer is, in bytes; the total is 0 while it is not known. */
  void progress(long done, long total);
}
