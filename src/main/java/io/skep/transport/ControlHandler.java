package io.skep.transport;

import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Handles the requests of one route of the control port, the API between nodes. */
@FunctionalInterface
public interface ControlHandler {
  /**
   * Must consume or discard the request's body and must not block. A {@link ControlException},
   * thrown or in the stage, becomes an error response; any other failure becomes a 500.
   */
  CompletionStage<HttpResponse> handle(ControlRequest request);
}
