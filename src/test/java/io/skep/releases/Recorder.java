package io.skep.releases;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.releases.Exchanges.Answer;
import io.skep.testbed.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Records the release in the working directory; {@code keep.sh} runs it. */
public final class Recorder {
  /** The node's certificate is valid for 19 years. */
  static final String INIT =
      "POST /swarm/init {\"ListenAddr\":\"127.0.0.78:23778\",\"AdvertiseAddr\":\"127.0.0.78\","
          + "\"Spec\":{\"CAConfig\":{\"NodeCertExpiry\":600000000000000000}}}";

  private static final List<String> STORED =
      List.of(
          "/swarm",
          "/services/web",
          "/services/far",
          "/configs/page",
          "/secrets/word",
          "/networks/net?scope=swarm",
          "/skep/v1/events?after=0&follow=false");

  /** What a new start of the daemon does not change. */
  private static final Pattern LASTING =
      Pattern.compile(
          "/(ID|Id|Name|Created|CreatedAt|IPAM|Spec|PreviousSpec|Endpoint|\\d+/(index|event|id|time|principal))[/ ].*");

  private final Path out;
  private final Path work;
  private final String classPath;

  private Recorder(Path out, Path work, String classPath) {
    this.out = out;
    this.work = work;
    this.classPath = classPath;
  }

  /** Arguments: the directory for the results, an empty one, and the release's class path. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    new Recorder(Path.of(arguments[0]), Path.of(arguments[1]), arguments[2]).record();
  }

  private void record() throws IOException, InterruptedException {
    Set<String> flags = Declared.launcherFlags();
    Ran.of(release(classPath, "flags")).orThrow().lines().forEach(flags::add);
    write("flags.txt", flags);
    Set<String> routes = Declared.routesInSource();
    routes.addAll(Declared.operations());
    write("routes.txt", routes);
    write("labels.txt", Declared.labels());
    write("loggers.txt", Declared.loggers());
    write("events.txt", Declared.events());
    Path settings = Path.of("config/manager.conf");
    Files.copy(settings, out.resolve("skep.conf"), StandardCopyOption.REPLACE_EXISTING);
    Files.copy(settings, work.resolve("data.conf"));
    try (EmptyEngine engine = new EmptyEngine()) {
      recordDaemon(engine, routes);
    }
    Ran.of(List.of("tar", "-C", "" + work, "-czf", out + "/data.tar.gz", "data")).orThrow();
  }

  private void recordDaemon(EmptyEngine engine, Set<String> routes)
      throws IOException, InterruptedException {
    Process daemon =
        new ProcessBuilder(release(classPath, "daemon", work + "/data", engine.url()))
            .inheritIO()
            .start();
    try (Exchanges api = new Exchanges("unix://" + work + "/data.sock")) {
      await().until(() -> Files.exists(work.resolve("data.sock")));
      var _ = api.run(INIT, _ -> {});
      recordFields(api, routes);
      recordMetrics(api);
      recordStored(api);
    } finally {
      daemon.destroyForcibly().waitFor();
    }
  }

  private void recordFields(Exchanges api, Set<String> routes) throws IOException {
    List<String> lines = new ArrayList<>();
    for (String request : Files.readAllLines(out.resolveSibling("requests.txt"))) {
      if (!request.isBlank() && !request.startsWith("#") && has(routes, request)) {
        lines.add(request);
        Shapes.fields(api.run(request, _ -> {}).json()).stream()
            .filter(field -> !isLeftOut(request, field))
            .forEach(field -> lines.add("  " + field));
      }
    }
    write("fields.txt", lines);
  }

  private static boolean isLeftOut(String request, String field) {
    return Stream.of(request.split(" \\| "))
        .filter(part -> part.startsWith("without "))
        .anyMatch(part -> field.startsWith(part.substring("without ".length())));
  }

  private static boolean has(Set<String> routes, String request) {
    String[] words = request.split("[ ?]");
    return !words[1].startsWith("/skep/")
        || routes.stream()
            .anyMatch(route -> (words[0] + " " + words[1]).matches(route.replace("{}", "[^/]+")));
  }

  /** Waits for every metric of the source, since some have no series at first. */
  private void recordMetrics(Exchanges api) throws IOException {
    Set<String> names = Declared.metricNames();
    Answer scrape =
        api.run(
            "GET /skep/v1/metrics",
            answer -> names.forEach(name -> assertThat(answer.text()).contains("\n" + name)));
    write("metrics.txt", Shapes.metrics(scrape.text()));
  }

  private void recordStored(Exchanges api) throws IOException {
    List<String> lines = new ArrayList<>();
    for (String path : STORED) {
      lines.add("GET " + path);
      Shapes.values(api.run("GET " + path, _ -> {}).json()).stream()
          .filter(LASTING.asMatchPredicate())
          .forEach(value -> lines.add("  " + value));
    }
    write("stored.txt", lines);
  }

  static List<String> release(String classPath, String... arguments) {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    return Stream.concat(
            Stream.of(
                java, "-XX:TieredStopAtLevel=1", "-cp", classPath, AnyVersion.class.getName()),
            Stream.of(arguments))
        .toList();
  }

  private void write(String file, Collection<String> lines) throws IOException {
    Files.write(out.resolve(file), lines);
  }
}
