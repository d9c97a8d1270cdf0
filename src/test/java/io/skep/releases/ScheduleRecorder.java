package io.skep.releases;

import static io.skep.testbed.Wait.await;

import io.skep.testbed.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Has 0.2.0 and then 0.3.0 write the swarm in {@code schedules.tar.gz}. */
public final class ScheduleRecorder {
  static final String MONDAYS = "0 0 9 1-7 * MON";

  private ScheduleRecorder() {}

  /** Arguments: an empty directory, and the class paths of the two releases with the tests. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    Path work = Path.of(arguments[0]);
    Files.writeString(work.resolve("data.conf"), "");
    run(
        work,
        arguments[1],
        Recorder.INIT,
        create("second", MONDAYS),
        create("steps", "0 9 */10 * MON"));
    run(
        work,
        arguments[2],
        "GET /skep/v1/upgrade | until /nodes/0/version 0.3.0",
        create("unfinished", MONDAYS),
        "POST /skep/v1/upgrade/finish",
        create("third", MONDAYS));
    String archive = Kept.ALL.resolve("schedules.tar.gz").toString();
    Ran.of(List.of("tar", "-C", "" + work, "-czf", archive, "data")).orThrow();
  }

  static String spec(String name, String cron, String image) {
    return ("{'Name':'%s','Labels':{'io.skep.cron':'%s'},'Mode':{'ReplicatedJob':{}},"
            + "'TaskTemplate':{'ContainerSpec':{'Image':'%s'}}}")
        .formatted(name, cron, image)
        .replace('\'', '"');
  }

  private static String create(String name, String cron) {
    return "POST /services/create " + spec(name, cron, "a");
  }

  private static void run(Path work, String classPath, String... requests)
      throws IOException, InterruptedException {
    Path socket = work.resolve("data.sock");
    Files.deleteIfExists(socket);
    try (EmptyEngine engine = new EmptyEngine();
        Exchanges api = new Exchanges("unix://" + socket)) {
      Process daemon =
          new ProcessBuilder(Recorder.release(classPath, "daemon", work + "/data", engine.url()))
              .inheritIO()
              .start();
      try {
        await().until(() -> Files.exists(socket));
        for (String request : requests) {
          var _ = api.run(request, _ -> {});
        }
      } finally {
        daemon.destroyForcibly().waitFor();
      }
    }
  }
}
