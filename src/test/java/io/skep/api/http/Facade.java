package io.skep.api.http;

import com.typesafe.config.ConfigFactory;
import io.skep.api.proxy.EngineProxy;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiConsumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** The API on a unix socket in the directory of a test. */
public final class Facade implements AutoCloseable {

  /** Shared by all tests, as starting it takes longer than most of them. */
  private static final ActorSystem<Void> SYSTEM =
      ActorSystem.create(
          Behaviors.empty(),
          "facade",
          ConfigFactory.parseString("pekko { actor.provider = local, daemonic = on }")
              .withFallback(ConfigFactory.load()));

  private final ApiServer server;

  private Facade(ApiServer server) {
    this.server = server;
  }

  public static Facade start(
      Path folder, ListenAddress engine, BiConsumer<Router.Builder, EngineProxy> routes)
      throws IOException {
    EngineProxy local = EngineProxy.at(engine);
    Router.Builder builder = Router.builder();
    routes.accept(builder, local);
    List<ListenAddress> addresses =
        List.of(
            new ListenAddress.Unix(folder.resolve("skep.sock")),
            ListenAddress.parse("tcp://127.0.0.1:0"));
    return new Facade(
        ApiServer.start(SYSTEM, addresses, builder.build(), local, RequestFilter.NONE));
  }

  public ListenAddress unix() {
    return server.addresses().get(0);
  }

  public ListenAddress tcp() {
    return server.addresses().get(1);
  }

  public RawClient client() throws IOException {
    return RawClient.connect(unix());
  }

  /** Sends a request with a body of JSON on a connection of its own. */
  public RawClient.Answer ask(String method, String target, String body) throws IOException {
    try (RawClient client = client()) {
      return client.ask(method, target, body);
    }
  }

  public ApiServer server() {
    return server;
  }

  @Override
  public void close() {
    server.close();
  }
}
