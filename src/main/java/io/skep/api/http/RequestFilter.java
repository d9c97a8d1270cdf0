package io.skep.api.http;

import java.io.IOException;

/** Authorizes or modifies every request before a handler or Docker Engine gets it. May block. */
@FunctionalInterface
public interface RequestFilter {
  RequestFilter NONE = request -> {};

  /** Throws {@link ApiException} to refuse the request, IOException if the client is gone. */
  void apply(IncomingRequest request) throws IOException;
}
