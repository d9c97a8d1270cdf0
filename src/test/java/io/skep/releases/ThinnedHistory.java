package io.skep.releases;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.exceptionfactory.jagged.x25519.X25519KeyPairGenerator;
import io.skep.testbed.FreePorts;
import io.skep.testbed.Ran;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.util.List;
import java.util.function.Consumer;

/**
 * Lets any release remove old history and then archive it, and keeps the files that it hands out:
 * {@code whole.gz} and, from 0.4.0 on, {@code archive}, its {@code key} and {@code rest.gz}.
 */
final class ThinnedHistory {
  private static final String REMOVING =
      "skep.retention { age = 1s, refused-count = 2 }, skep.api.key-memory = 1s";

  private final Path out;
  private final Path work;
  private final String classPath;
  private int configs;

  ThinnedHistory(Path out, Path work, String classPath) {
    this.out = out;
    this.work = work;
    this.classPath = classPath;
  }

  /** Arguments: the directory for the files, an empty one, and the release's class path. */
  public static void main(String[] arguments) throws Exception {
    new ThinnedHistory(Path.of(arguments[0]), Path.of(arguments[1]), arguments[2])
        .write(Declared.events().contains("history-archived/1"));
  }

  void write(boolean withArchive) throws Exception {
    Files.createDirectories(out);
    withDaemon(
        REMOVING,
        api -> {
          api.run(Recorder.INIT.replace("23778", "" + FreePorts.next()), _ -> {});
          api.run("GET /nodes | until /0/Status/State ready", _ -> {});
          for (int refused = 0; refused < 4; refused++) {
            api.run(service("kept" + refused), _ -> {});
            assertThat(api.send(service("kept" + refused)).status()).isEqualTo(409);
          }
          api.run("DELETE /services/kept0", _ -> {});
          for (int horizon = 0; horizon < 2; horizon++) {
            churn(api, 70);
            int removed = 2 * configs;
            api.run(
                "GET /skep/v1/metrics",
                answer ->
                    assertThat(metric(answer, "skep_history_removed_events"))
                        .isGreaterThanOrEqualTo(removed));
          }
        });
    // A daemon caches the latest events with their content, until it restarts.
    withDaemon(
        REMOVING.replace("age = 1s", "age = 1d"),
        api -> {
          api.run("GET /nodes | until /0/Status/State ready", _ -> {});
          churn(api, 2);
          await()
              .until(
                  () -> {
                    export("whole.gz");
                    return Ran.of(
                                List.of(
                                    "zgrep", "-q", "history-removed.*emptied", out + "/whole.gz"))
                            .exit()
                        == 0;
                  });
        });
    if (withArchive) {
      archive();
    }
  }

  private void archive() throws Exception {
    KeyPair pair = new X25519KeyPairGenerator().generateKeyPair();
    Files.writeString(out.resolve("key"), pair.getPrivate() + "\n");
    withDaemon(
        "skep.retention { archive = \"%s\", archive-recipients = \"%s\", size = 1 KiB }"
            .formatted(
                Files.createDirectories(out.resolve("archive")).toAbsolutePath(),
                Files.writeString(work.resolve("recipients"), pair.getPublic() + "\n")),
        api -> {
          api.run("GET /nodes | until /0/Status/State ready", _ -> {});
          for (int end : List.of(512, 768)) {
            churn(api, end == 512 ? 250 : 128);
            api.run(
                "GET /skep/v1/metrics",
                answer ->
                    assertThat(metric(answer, "skep_history_archived_index"))
                        .isGreaterThanOrEqualTo(end));
          }
          export("rest.gz");
        });
  }

  private static double metric(Exchanges.Answer scrape, String name) {
    return Double.parseDouble(scrape.text().replaceAll("(?s).*\n" + name + " (\\S+).*", "$1"));
  }

  private static String service(String name) {
    return "POST /services/create {\"Name\":\"%s\",\"TaskTemplate\":{\"ContainerSpec\":{\"Image\":\"a\"}}}"
        .formatted(name);
  }

  private void churn(Exchanges api, int count) {
    for (int end = configs + count; configs < end; configs++) {
      api.run(
          "POST /configs/create {\"Name\":\"c%d\",\"Data\":\"eA==\"}".formatted(configs), _ -> {});
      api.run("DELETE /configs/c" + configs, _ -> {});
    }
  }

  private void export(String name) {
    Ran.of(
            List.of(
                "curl",
                "-sSf",
                "--retry",
                "3",
                "--retry-all-errors",
                "--unix-socket",
                work + "/data.sock",
                "-o",
                "" + out.resolve(name),
                "http://localhost/skep/v1/export"))
        .orThrow();
  }

  private void withDaemon(String settings, Consumer<Exchanges> steps) throws Exception {
    Files.writeString(
        work.resolve("data.conf"), settings + "\nskep.practice-writes = 0, skep.nodes.quiet = 1h");
    Files.deleteIfExists(work.resolve("data.sock"));
    try (EmptyEngine engine = new EmptyEngine()) {
      Process daemon =
          new ProcessBuilder(Recorder.release(classPath, "daemon", work + "/data", engine.url()))
              .redirectErrorStream(true)
              .redirectOutput(work.resolve("daemon.log").toFile())
              .start();
      try (Exchanges api = new Exchanges("unix://" + work + "/data.sock")) {
        await().until(() -> Files.exists(work.resolve("data.sock")));
        steps.accept(api);
      } finally {
        daemon.destroy();
        daemon.waitFor();
      }
    }
  }
}
