package io.skep.api.http;

import io.skep.api.proxy.EngineProxy;
import io.skep.api.proxy.OldEngineRoutes;
import io.skep.api.system.NoSwarm;
import io.skep.api.system.SystemRoutes;
import io.skep.model.data.SparedVolumes;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Serves the API without a swarm, for manual tests with the stock CLI. Arguments: ENGINE LISTEN...
 */
final class Launcher {

  private Launcher() {}

  public static void main(String[] arguments) throws Exception {
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "launcher");
    List<ListenAddress> addresses = new ArrayList<>();
    for (String listen : List.of(arguments).subList(1, arguments.length)) {
      addresses.add(ListenAddress.parse(listen));
    }
    EngineProxy engineProxy = EngineProxy.at(ListenAddress.parse(arguments[0]));
    Router.Builder routes = Router.builder();
    SystemRoutes.add(
        routes, engineProxy, NoSwarm.info(), NoSwarm.events(), "dev", Clock.systemUTC());
    OldEngineRoutes.add(
        routes,
        engineProxy,
        list -> list,
        create -> create,
        _ -> CompletableFuture.completedStage(SparedVolumes.NONE));
    ApiServer server =
        ApiServer.start(system, addresses, routes.build(), engineProxy, RequestFilter.NONE);
    System.out.println("ready " + server.addresses());
    Thread.currentThread().join();
  }
}
