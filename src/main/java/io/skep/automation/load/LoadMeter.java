package io.skep.automation.load;

import io.skep.automation.Load;
import io.skep.automation.LoadRequest;
import io.skep.automation.runtime.LoadSource;
import io.skep.model.TaskId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Measures a service's load from a sample of its tasks, in parallel, and from Prometheus. */
public final class LoadMeter implements LoadSource {
  /** Access to the Docker Engines of the swarm's nodes. */
  @FunctionalInterface
  public interface Engines {
    /**
     * Returns the JSON stats of a task's container, sampled over a second. Blocks. A failure has
     * the same message for all tasks of a node.
     */
    byte[] statistics(TaskId task) throws IOException;
  }

  private final Engines engines;
  private final Prometheus prometheus;

  public LoadMeter(Engines engines, String prometheus) {
    this.engines = engines;
    this.prometheus = new Prometheus(prometheus);
  }

  @Override
  public Load measure(LoadRequest request) throws IOException, InterruptedException {
    double queryResult = request.query().isEmpty() ? 0 : prometheus.value(request.query());
    List<TaskUsage> usages = usages(request.sample());
    return new Load(
        usages.stream().mapToDouble(TaskUsage::cpu).average().orElse(0),
        usages.stream().mapToDouble(TaskUsage::memory).average().orElse(0),
        queryResult);
  }

  private List<TaskUsage> usages(List<TaskId> sample) throws IOException, InterruptedException {
    ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    try {
      List<Future<TaskUsage>> pending =
          sample.stream()
              .map(task -> threads.submit(() -> TaskUsage.of(engines.statistics(task))))
              .toList();
      List<TaskUsage> usages = new ArrayList<>();
      for (Future<TaskUsage> each : pending) {
        usages.add(each.get());
      }
      return usages;
    } catch (ExecutionException e) {
      if (e.getCause() instanceof IOException cause) {
        throw new IOException("no statistics of a task: " + cause.getMessage(), cause);
      }
      throw new IllegalStateException(e);
    } finally {
      threads.shutdownNow();
    }
  }
}
