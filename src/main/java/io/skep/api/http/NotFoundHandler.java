package io.skep.api.http;

import io.skep.api.http.message.Duplex;
import io.skep.api.http.message.RequestHead;
import io.skep.api.http.message.ResponseHead;
import java.io.IOException;

/** Stands in for Docker Engine on a port that forwards nothing: unrouted requests get 404. */
final class NotFoundHandler implements EngineUpstream {
  @Override
  public Duplex open() throws IOException {
    throw new IOException("there is no engine behind this port");
  }

  @Override
  public ApiVersion oldestVersion() {
    return ApiVersion.MINIMUM;
  }

  @Override
  public RequestHead adaptRequest(RequestHead head, RequestTarget target) {
    throw new ApiException(404, "page not found");
  }

  @Override
  public ResponseHead adaptResponse(ResponseHead head) {
    return head;
  }

  @Override
  public ApiException unreachableError(Throwable cause) {
    return new ApiException(404, "page not found");
  }
}
