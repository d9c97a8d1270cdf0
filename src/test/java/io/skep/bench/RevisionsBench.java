package io.skep.bench;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.entity.service.Automatic.Kind;
import io.skep.external.files.Directories;
import io.skep.testbed.LocalDaemon;
import io.skep.testbed.StoppedManager;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Compares the answers of services with many runs or scalings to those of new ones in the same
 * daemon. Arguments: the number of runs or scalings (100,000), and of cold samples (15).
 */
public final class RevisionsBench {
  private static final PrintStream OUT = new PrintStream(System.out, true, StandardCharsets.UTF_8);
  private static final Duration IDLE = Duration.ofMillis(500);
  private static final int WARM_PER_COLD = 10;

  /** A pair of services: one with this past, and a new one. */
  private enum Past {
    RUNS(Kind.RUN, true),
    SCALINGS(Kind.SCALING, true),
    UNMARKED_RUNS(Kind.RUN, false);

    final Kind kind;
    final boolean marked;

    Past(Kind kind, boolean marked) {
      this.kind = kind;
      this.marked = marked;
    }

    String service(boolean old) {
      return words(this).replace(' ', '-') + (old ? "-old" : "-new");
    }
  }

  private enum Request {
    FIRST_PAGE,
    UPDATE,
    SCALE,
    ROLLBACK,
    ROLLBACK_TO_REVISION
  }

  private final UnixHttp api;
  private final long revisions;
  private int requests;

  private RevisionsBench(UnixHttp api, long revisions) {
    this.api = api;
    this.revisions = revisions;
  }

  /** Runs it. */
  public static void main(String[] args) throws IOException, InterruptedException {
    long revisions = args.length > 0 ? Long.parseLong(args[0]) : 100_000;
    int samples = args.length > 1 ? Integer.parseInt(args[1]) : 15;
    Path folder = Files.createTempDirectory("skep-revisions");
    Path data = folder.resolve("data");
    try {
      fill(data, revisions);
      try (LocalDaemon daemon =
              new LocalDaemon(data, "skep.entity.idle = " + IDLE.toMillis() + "ms");
          UnixHttp api = new UnixHttp(URI.create(daemon.host()))) {
        // The daemon answers once its view has the new events.
        await()
            .atMost(Duration.ofMinutes(30))
            .ignoreExceptions()
            .until(() -> !daemon.get("/services").isEmpty());
        new RevisionsBench(api, revisions).run(samples);
      }
    } finally {
      Directories.delete(folder);
    }
    System.exit(0);
  }

  private static void fill(Path data, long revisions) throws IOException {
    String node;
    try (LocalDaemon daemon = new LocalDaemon(data)) {
      daemon.init();
      node = daemon.get("/nodes").at("/0/ID").asText();
      for (Past past : Past.values()) {
        daemon.post("/services/create", spec(past.service(true), past.kind));
        daemon.post("/services/create", spec(past.service(false), past.kind));
      }
    }
    long begun = System.nanoTime();
    try (StoppedManager manager = new StoppedManager(data, node)) {
      for (Past past : Past.values()) {
        manager.extend(past.service(false), life -> life.update().update());
        manager.extend(
            past.service(true),
            life ->
                (past.marked
                        ? life.update().automatically(past.kind, revisions)
                        : life.update().unmarked(past.kind, revisions))
                    .update());
      }
    }
    OUT.printf(
        Locale.ROOT,
        "%,d events written in %,.0f ms%n",
        revisions * Past.values().length,
        millis(begun));
  }

  /** No node takes the tasks, so that containers do not disturb the measurement. */
  private static String spec(String name, Kind kind) {
    String automation =
        kind == Kind.RUN
            ? "'Mode':{'ReplicatedJob':{}},'Labels':{'io.skep.cron':'0 0 29 2 *'}"
            : "'Labels':{'io.skep.autoscale.max':'9','io.skep.autoscale.cpu':'0.5','io.skep.autoscale.cooldown':'24h'}";
    return """
    {'Name':'%s',%s,'TaskTemplate':{'ContainerSpec':{'Image':'a:1'},
     'Placement':{'Constraints':['node.hostname==none']}}}\
    """
        .formatted(name, automation);
  }

  private void run(int samples) throws IOException, InterruptedException {
    OUT.printf(
        "%-14s %-21s %-7s %9s %9s %6s%n", "past", "request", "entity", "new ms", "old ms", "ratio");
    for (Request request : Request.values()) {
      var _ = measure(request, 3 * samples, false); // for the compiler
      print(request, "warm", measure(request, WARM_PER_COLD * samples, false));
      if (request != Request.FIRST_PAGE) {
        print(request, "cold", measure(request, samples, true));
      }
    }
  }

  /** Returns the durations by service. The two of a pair take turns in being first. */
  private Map<String, List<Double>> measure(Request request, int rounds, boolean cold)
      throws IOException, InterruptedException {
    Map<String, List<Double>> taken = new HashMap<>();
    for (int round = 0; round < rounds; round++) {
      if (cold) {
        Thread.sleep(IDLE.multipliedBy(5).dividedBy(2));
      }
      for (Past past : Past.values()) {
        if (request == Request.SCALE && past.kind == Kind.RUN) {
          continue;
        }
        for (boolean old : List.of(round % 2 == 0, round % 2 != 0)) {
          String service = past.service(old);
          taken
              .computeIfAbsent(service, first -> new ArrayList<>())
              .add(time(request, service, old));
        }
      }
    }
    return taken;
  }

  private double time(Request request, String service, boolean old) throws IOException {
    JsonNode known = api.json("GET", "/services/" + service, "");
    ObjectNode spec = known.withObject("/Spec");
    String update = "/services/" + service + "/update?version=" + known.at("/Version/Index");
    String own = "/skep/v1/services/" + service;
    return switch (request) {
      case FIRST_PAGE -> time("GET", own + "/revisions?fold=true", "");
      case UPDATE -> {
        spec.withObject("/TaskTemplate/ContainerSpec").putArray("Env").add("N=" + ++requests);
        yield time("POST", update, spec.toString());
      }
      case SCALE -> {
        ObjectNode mode = spec.withObject("/Mode/Replicated");
        mode.put("Replicas", mode.path("Replicas").asInt() % 2 + 1);
        yield time("POST", update, spec.toString());
      }
      case ROLLBACK -> time("POST", update + "&rollback=previous", spec.toString());
      case ROLLBACK_TO_REVISION ->
          time("POST", own + "/rollback?revision=" + (old ? revisions / 2 : 2), "");
    };
  }

  private double time(String method, String path, String body) throws IOException {
    long begun = System.nanoTime();
    var _ = api.send(method, path, body);
    return millis(begun);
  }

  private static void print(Request request, String entity, Map<String, List<Double>> taken) {
    for (Past past : Past.values()) {
      if (taken.containsKey(past.service(true))) {
        double young = median(taken.get(past.service(false)));
        double old = median(taken.get(past.service(true)));
        OUT.printf(
            Locale.ROOT,
            "%-14s %-21s %-7s %9.2f %9.2f %6.2f%n",
            words(past),
            words(request),
            entity,
            young,
            old,
            old / young);
      }
    }
  }

  private static double median(List<Double> durations) {
    return new Samples(durations.stream().mapToDouble(Double::doubleValue).toArray()).median();
  }

  private static String words(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  private static double millis(long begun) {
    return (System.nanoTime() - begun) / 1e6;
  }
}
