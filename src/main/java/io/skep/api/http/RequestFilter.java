package io.skep.api.http;

import java.io.IOException;

/** Sees every request of a server first, whoever answers it. May block. */
@FunctionalInterface
public interface RequestFilter {
  /** Lets all requests pass as they are. */
  RequestFilter NONE = request -> {};

  /**
   * Lets a request pass, perhaps changed.
   *
   * @throws ApiException to refuse it
   * @throws IOException if the client has gone
   */
  void apply(IncomingRequest request) throws IOException;
}
