package io.skep.api.proxy;

import io.skep.api.http.Handler;
import io.skep.api.http.Router;
import io.skep.model.data.SparedVolumes;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Routes for requests that the engine would misinterpret, because it is older than the requested
 * API version or does not know Skep's tasks.
 *
 * <p>For these, lowering the version in the path is not enough. For example, an engine before 1.42
 * would also prune named volumes. One before 1.44 would create two networks with the same name,
 * ignore MAC addresses, and refuse a container on two networks. One before 1.52 does not compute
 * the totals of disk usage. Differences that concern only the query are handled by {@link
 * DowngradedQuery}.
 */
public final class OldEngineRoutes {

  private OldEngineRoutes() {}

  /**
   * Adds the routes; they pass a request on unchanged if the engine supports its version.
   *
   * @param wrapList wraps the handler that lists containers
   * @param wrapCreate wraps the handler that creates containers
   * @param sparedVolumes the volumes that a prune must skip, given whether it includes named ones
   */
  public static void add(
      Router.Builder routes,
      EngineProxy engineProxy,
      UnaryOperator<Handler> wrapList,
      UnaryOperator<Handler> wrapCreate,
      Function<Boolean, CompletionStage<SparedVolumes>> sparedVolumes) {
    routes
        .get("/containers/json", wrapList.apply(new ContainerList(engineProxy)))
        .get("/system/df", new DiskUsage(engineProxy))
        .post("/volumes/prune", new VolumePruning(engineProxy, sparedVolumes))
        .post("/networks/create", new NetworkCreation(engineProxy))
        .post("/containers/create", wrapCreate.apply(new ContainerCreation(engineProxy)));
  }
}
