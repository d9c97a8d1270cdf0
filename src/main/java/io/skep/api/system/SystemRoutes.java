package io.skep.api.system;

import io.skep.api.event.EventsHandler;
import io.skep.api.event.SwarmEvents;
import io.skep.api.http.Router;
import io.skep.api.proxy.EngineProxy;
import java.time.Clock;

/** Routes about the daemon itself. {@code /auth} and {@code /system/df} are left to the engine. */
public final class SystemRoutes {

  private SystemRoutes() {}

  public static void add(
      Router.Builder routes,
      EngineProxy engineProxy,
      SwarmInfo swarm,
      SwarmEvents events,
      String skepVersion,
      Clock clock) {
    PingHandler ping = new PingHandler(engineProxy, swarm);
    routes
        .get("/_ping", ping)
        .on("HEAD", "/_ping", ping)
        .get("/version", new VersionHandler(engineProxy, skepVersion))
        .get("/info", new InfoHandler(engineProxy, swarm))
        .get("/events", new EventsHandler(engineProxy, events, clock));
  }
}
