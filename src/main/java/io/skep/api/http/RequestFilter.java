package io.skep.api.http;

import java.io.IOException;

/** Authorizes or modifies every request before a handler or the engine gets it. May block. */
@FunctionalInterface
public interface RequestFilter {
  RequestFilter NONE = request -> {};

  /**
   * Lets a request pass, possibly modified.
   *
   * @throws ApiException to refuse the request
   * @throws IOException if the client has disconnected
   */
  void apply(IncomingRequest request) throws IOException;
}
