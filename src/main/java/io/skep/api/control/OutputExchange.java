package io.skep.api.control;

import io.skep.access.Access;
import io.skep.audit.output.KeptOutput;
import io.skep.audit.output.OtherManagers;
import io.skep.audit.output.OutputStore;
import io.skep.transport.ControlClient;
import io.skep.transport.ControlJson;
import io.skep.transport.ControlRoutes;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** Lets the leader synchronize the stored output of failed tasks with the other managers. */
public record OutputExchange(ControlClient client) implements OtherManagers {
  private static final String PATH = "/control/v1/output";

  private record Digests(Map<String, String> services) {} // a hash of the output, by service ID

  /** Returns the routes that serve this manager's store; the executor must allow blocking. */
  public static ControlRoutes routes(OutputStore store, Executor diskExecutor) {
    return ControlRoutes.none()
        .with(
            "GET",
            PATH,
            Access.MANAGER,
            request ->
                CompletableFuture.supplyAsync(
                    () -> ControlJson.ok(new Digests(store.digests())), diskExecutor))
        .with(
            "POST",
            PATH,
            Access.MANAGER,
            request ->
                request
                    .json(KeptOutput.class)
                    .thenApplyAsync(output -> ControlJson.ok(store.merge(output)), diskExecutor));
  }

  @Override
  public CompletionStage<Map<String, String>> digests(String address) {
    return client
        .get(ControlClient.address(address), PATH, Digests.class)
        .thenApply(Digests::services);
  }

  @Override
  public CompletionStage<KeptOutput> merge(String address, KeptOutput output) {
    return client.post(ControlClient.address(address), PATH, output, KeptOutput.class);
  }
}
