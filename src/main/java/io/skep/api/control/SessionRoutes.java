package io.skep.api.control;

import io.skep.access.Access;
import io.skep.dispatcher.LogBroker;
import io.skep.dispatcher.SessionServer;
import io.skep.transport.ControlManagerCalls;
import io.skep.transport.ControlRequest;
import io.skep.transport.ControlRoutes;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;

/** A manager's routes on which the nodes' agents open sessions and upload container logs. */
public final class SessionRoutes {
  private final ActorSystem<?> system;
  private final ActorRef<SessionServer.Message> sessionServer;
  private final LogBroker logs;

  private SessionRoutes(
      ActorSystem<?> system, ActorRef<SessionServer.Message> sessionServer, LogBroker logs) {
    this.system = system;
    this.sessionServer = sessionServer;
    this.logs = logs;
  }

  public static ControlRoutes of(
      ActorSystem<?> system, ActorRef<SessionServer.Message> sessionServer, LogBroker logs) {
    SessionRoutes routes = new SessionRoutes(system, sessionServer, logs);
    return ControlRoutes.none()
        .with("GET", ControlManagerCalls.SESSION_PATH, Access.MEMBER, routes::openSession)
        .with("POST", ControlManagerCalls.LOGS_PATH + "{id}", Access.MEMBER, routes::receiveLogs);
  }

  private CompletionStage<HttpResponse> openSession(ControlRequest request) {
    return CompletableFuture.completedFuture(
        request.upgradeToSession(
            SessionServer.sessionActor(
                system, sessionServer, request.identity().node(), request.remoteAddress())));
  }

  /** Responds with 404 if the log was not requested, and 410 if either side closed it early. */
  private CompletionStage<HttpResponse> receiveLogs(ControlRequest request) {
    return logs.receive(
            request.identity().node(), request.pathParameter("id"), request.entity().getDataBytes())
        .handle(
            (complete, failure) ->
                HttpResponse.create()
                    .withStatus(
                        failure != null
                            ? StatusCodes.NOT_FOUND
                            : complete ? StatusCodes.OK : StatusCodes.GONE));
  }
}
