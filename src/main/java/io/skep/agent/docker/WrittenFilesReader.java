package io.skep.agent.docker;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.agent.engine.EngineException;
import io.skep.model.inventory.ChangedFiles;
import io.skep.model.inventory.FoundContainer;
import io.skep.model.inventory.Inventory.OwnFiles;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Lists the files that containers have written outside their mounts ({@code docker diff}). */
record WrittenFilesReader(EngineApi api) {
  /** A diff may scan a whole image, and the manager waits only 15 s for this node's reply. */
  private static final Duration TIMEOUT = Duration.ofSeconds(8);

  private static final int MAX_CONCURRENT_CALLS = 4;

  /** Returns each container's changed files, if it has any; their count is -1 if unknown. */
  List<OwnFiles> read(List<FoundContainer> containers) {
    ExecutorService threads =
        Executors.newFixedThreadPool(
            MAX_CONCURRENT_CALLS, Thread.ofVirtual().name("engine-call").factory());
    try {
      List<Future<OwnFiles>> results =
          threads.invokeAll(
              containers.stream().<Callable<OwnFiles>>map(it -> () -> read(it.id())).toList(),
              TIMEOUT.toMillis(),
              TimeUnit.MILLISECONDS);
      return IntStream.range(0, containers.size())
          .mapToObj(
              i ->
                  results.get(i).state() == Future.State.SUCCESS
                      ? results.get(i).resultNow()
                      : new OwnFiles(containers.get(i).id(), List.of(), -1))
          .filter(files -> files.count() != 0)
          .toList();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw EngineException.unavailable("interrupted", e);
    } finally {
      threads.shutdownNow();
    }
  }

  private OwnFiles read(String id) {
    JsonNode container = api.get("/containers/" + id + "/json", QueryString.NONE);
    return ChangedFiles.of(
        id,
        api.get("/containers/" + id + "/changes", QueryString.NONE).findValuesAsText("Path"),
        Stream.concat( // the mount points, whose files do not count
                container.path("Mounts").findValuesAsText("Destination").stream(),
                container.at("/HostConfig/Tmpfs").propertyStream().map(Map.Entry::getKey))
            .toList());
  }
}
