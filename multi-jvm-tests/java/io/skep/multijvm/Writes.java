package io.skep.multijvm;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * What a swarm bears of small writes: each writer creates a service without tasks and removes it,
 * each as soon as the last is answered, by a connection of its own to one manager.
 *
 * @param perSecond acknowledged writes of all writers together
 * @param millis the times of single writes, in milliseconds
 */
record Writes(double perSecond, Times millis) {

  /** Measures three times, and describes the median with the range of the rates. */
  static String median(Supplier<Writes> measure) {
    List<Writes> all =
        Stream.generate(measure)
            .limit(3)
            .sorted(Comparator.comparingDouble(Writes::perSecond))
            .toList();
    return String.format(
        Locale.ROOT,
        "%s (%.0f to %.0f/s)",
        all.get(1),
        all.getFirst().perSecond(),
        all.getLast().perSecond());
  }

  /** Writes for some seconds. */
  static Writes measure(Swarm swarm, Member through, int writers, int seconds) {
    return measure(swarm, through, writers, seconds, (service, writer) -> {});
  }

  /** The same with additions to each service, which get the number of its writer. */
  static Writes measure(
      Swarm swarm, Member through, int writers, int seconds, ObjIntConsumer<ObjectNode> more) {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      long begin = System.nanoTime();
      long end = begin + seconds * 1_000_000_000L;
      List<Future<List<Double>>> all = new ArrayList<>();
      for (int i = 0; i < writers; i++) {
        int writer = i;
        all.add(threads.submit(() -> write(swarm.api(through), writer, more, end)));
      }
      List<Double> millis = new ArrayList<>();
      for (Future<List<Double>> each : all) {
        millis.addAll(each.get());
      }
      double took = (System.nanoTime() - begin) / 1e9;
      double[] times = millis.stream().mapToDouble(Double::doubleValue).toArray();
      return new Writes(times.length / took, new Times(times));
    } catch (InterruptedException | ExecutionException e) {
      throw new IllegalStateException(e);
    }
  }

  private static List<Double> write(Api api, int writer, ObjIntConsumer<ObjectNode> more, long end)
      throws IOException {
    List<Double> millis = new ArrayList<>();
    for (int i = 0; System.nanoTime() < end; i++) {
      String name = "writer" + writer + "-" + i;
      ObjectNode service = Objects.service(name, "bench", 0);
      more.accept(service, writer);
      long began = System.nanoTime();
      api.post("/services/create", service).ok();
      long between = System.nanoTime();
      api.send("DELETE", "/services/" + name, "").ok();
      millis.add((between - began) / 1e6);
      millis.add((System.nanoTime() - between) / 1e6);
    }
    return millis;
  }

  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        "%.0f/s, p50 %.1f ms, p99 %.1f ms",
        perSecond,
        millis.percentile(0.5),
        millis.percentile(0.99));
  }
}
