package io.skep.transport;

import io.skep.protocol.ManagerCalls;
import io.skep.protocol.SessionActor;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** The agent's calls to managers, made over their control ports. */
public final class ControlManagerCalls implements ManagerCalls {
  public static final String SESSION_PATH = "/control/v1/session";

  /** The path that task logs are sent to, followed by the ID of the log request. */
  public static final String LOGS_PATH = "/control/v1/logs/";

  private final ControlClient client;
  private final Materializer materializer;

  public ControlManagerCalls(ControlClient client, Materializer materializer) {
    this.client = client;
    this.materializer = materializer;
  }

  @Override
  public CompletionStage<Done> openSession(
      String manager, Duration timeout, SessionActor<?> actor) {
    try {
      return client.session(ControlClient.address(manager), SESSION_PATH, timeout, actor);
    } catch (IllegalStateException | IllegalArgumentException e) {
      // The address is invalid, or the actor system is terminating and runs no new streams.
      return CompletableFuture.failedFuture(e);
    }
  }

  static CompletionStage<Done> failWithStatus(HttpResponse response) {
    return CompletableFuture.failedFuture(
        new ControlException(response.status().intValue(), response.status().reason()));
  }

  @Override
  public CompletionStage<Done> sendLog(String manager, String id, Source<ByteString, ?> lines) {
    HttpRequest request =
        HttpRequest.POST(LOGS_PATH + id)
            .withEntity(HttpEntities.create(ContentTypes.APPLICATION_OCTET_STREAM, lines));
    return client.stream(ControlClient.address(manager), request)
        .thenCompose(
            response -> {
              response.discardEntityBytes(materializer);
              return response.status().isSuccess()
                  ? CompletableFuture.completedFuture(Done.getInstance())
                  : failWithStatus(response);
            });
  }
}
