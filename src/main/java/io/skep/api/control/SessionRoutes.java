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

/** The control port's routes on which agents open sessions and upload container logs. */
public final class SessionRoutes {
  private final ActorSystem<?> system;
  private final ActorRef<SessionServer.Message> gate;
  private final LogBroker logs;

  private SessionRoutes(
      ActorSystem<?> system, ActorRef<SessionServer.Message> gate, LogBroker logs) {
    this.system = system;
    this.gate = gate;
    this.logs = logs;
  }

  public static ControlRoutes of(
      ActorSystem<?> system, ActorRef<SessionServer.Message> gate, LogBroker logs) {
    SessionRoutes routes = new SessionRoutes(system, gate, logs);
    return ControlRoutes.none()
        .with("GET", ControlManagerCalls.SESSION, Access.MEMBER, routes::session)
        .with("POST", ControlManagerCalls.LOGS + "{id}", Access.MEMBER, routes::log);
  }

  private CompletionStage<HttpResponse> session(ControlRequest request) {
    return CompletableFuture.completedFuture(
        request.session(
            SessionServer.end(system, gate, request.identity().node(), request.remoteAddress())));
  }

  private CompletionStage<HttpResponse> log(ControlRequest request) {
    return logs.receive(
            request.identity().node(), request.parameter("id"), request.entity().getDataBytes())
        .handle(
            (whole, why) ->
                HttpResponse.create()
                    .withStatus(
                        why != null
                            ? StatusCodes.NOT_FOUND
                            : whole ? StatusCodes.OK : StatusCodes.GONE));
  }
}
