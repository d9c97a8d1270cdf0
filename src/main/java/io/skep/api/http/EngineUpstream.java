package io.skep.api.http;

import io.skep.api.http.message.Duplex;
import io.skep.api.http.message.RequestHead;
import io.skep.api.http.message.ResponseHead;
import java.io.IOException;

/** Forwards requests that Skep does not handle itself to the local Docker Engine. */
public interface EngineUpstream {

  /** Opens a connection to the engine for one request. */
  Duplex open() throws IOException;

  /** The oldest API version that both the engine and Skep support; never blocks. */
  ApiVersion oldestVersion();

  /**
   * Adapts a request's head for the engine, lowering its API version if the engine is older.
   *
   * @throws ApiException 400 if the engine would silently ignore a part of the request
   */
  RequestHead adaptRequest(RequestHead head, RequestTarget target);

  ResponseHead adaptResponse(ResponseHead head);

  ApiException unreachableError(Throwable cause);
}
