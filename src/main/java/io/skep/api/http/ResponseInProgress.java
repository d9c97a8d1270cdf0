package io.skep.api.http;

/** A response in progress, while the client's connection is still being read. */
interface ResponseInProgress {

  /** What happens to the client's connection after the response. */
  enum ConnectionUse {
    /** The connection can be used for another request. */
    KEEP,
    CLOSE,
    /** Bytes are forwarded in both directions until each side has closed. */
    TUNNEL
  }

  /** Blocks until the response has ended or, for a tunnel, until its head was sent. */
  ConnectionUse awaitOutcome();

  /** Whether the response has ended and the connection can be used for another request. */
  boolean isReusable();

  /** Called at the end of the client's input. Blocks until the whole response is forwarded. */
  void onClientInputEnd();

  /** Called when the client is no longer read. Aborts whatever is still in progress. */
  void close();
}
