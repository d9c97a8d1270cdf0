package io.skep.simulation;

import io.skep.agent.memory.InMemoryEngine;
import io.skep.agent.memory.Program;
import io.skep.model.image.PinnedImage;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** The behavior of the images in simulated services. */
final class Images {
  static final String GOOD = "web:9";
  static final String GOOD_JOB = "job:9";
  static final List<String> SERVICES =
      List.of("web:1", "web:2", "web:3", "slow:1", "web:1", "web:2", "web:3", "slow:1");
  static final List<String> BAD =
      List.of("crash:1", "crash:2", "broken:1", "missing:1", "sick:1", "ends:1");
  static final List<String> JOBS = List.of("job:1", "job:2", "job:1", "jobfail:1", "missing:1");

  /** The host of the simulated registry; nothing connects to it. */
  static final String REGISTRY = "registry.test/";

  static final String TRACKED_SERVICE = REGISTRY + "app:1";
  static final String TRACKED_JOB = REGISTRY + "report:1";
  static final List<String> TRACKED = List.of(TRACKED_SERVICE, TRACKED_JOB);
  static final List<String> GOOD_DIGESTS = List.of("sha256:a1", "sha256:a2", "sha256:a3");
  static final List<String> BAD_DIGESTS = List.of("sha256:b1", "sha256:b2");

  /** Builds of one name that no registry has. */
  static final List<PinnedImage> BUILDS =
      Stream.of("a", "b", "c")
          .map(digit -> new PinnedImage("shop:latest", "sha256:" + digit.repeat(64)))
          .toList();

  /** A digest that the API accepts. */
  static final String DIGEST = "sha256:" + "d".repeat(64);

  private Images() {}

  static InMemoryEngine all(InMemoryEngine engine) {
    Program report = Program.exitsAfter(Duration.ofSeconds(12), 0);
    for (String digest : GOOD_DIGESTS) {
      engine.withImage(TRACKED_SERVICE + "@" + digest, Program.runsUntilStopped());
      engine.withImage(TRACKED_JOB + "@" + digest, report);
    }
    BUILDS.forEach(build -> engine.withImage(build.reference(), Program.runsUntilStopped()));
    engine.withImage("shop:latest", Program.runsUntilStopped());
    engine.withImage(TRACKED_SERVICE + "@" + DIGEST, Program.runsUntilStopped());
    for (String digest : BAD_DIGESTS) {
      TRACKED.forEach(
          tag ->
              engine.withImage(tag + "@" + digest, Program.exitsAfter(Duration.ofSeconds(1), 1)));
    }
    return engine
        .withImage(TRACKED_SERVICE, Program.runsUntilStopped())
        .withImage(TRACKED_JOB, report)
        .withImage("web:1", Program.runsUntilStopped())
        .withImage("web:2", Program.runsUntilStopped())
        .withImage("web:3", Program.runsUntilStopped())
        .withImage(GOOD, Program.runsUntilStopped())
        .withImage("slow:1", Program.withHealthCheck(Duration.ofSeconds(3), true))
        .withImage("sick:1", Program.withHealthCheck(Duration.ofSeconds(2), false))
        .withImage("crash:1", Program.exitsAfter(Duration.ofSeconds(1), 1))
        .withImage("crash:2", Program.exitsAfter(Duration.ofSeconds(4), 2))
        .withImage("ends:1", Program.exitsAfter(Duration.ofSeconds(2), 0))
        .withImage("broken:1", Program.failsToStart("exec format error"))
        .withImage("job:1", Program.exitsAfter(Duration.ofSeconds(1), 0))
        .withImage("job:2", Program.exitsAfter(Duration.ofSeconds(5), 0))
        .withImage(GOOD_JOB, Program.exitsAfter(Duration.ofSeconds(2), 0))
        .withImage("jobfail:1", Program.exitsAfter(Duration.ofSeconds(2), 3));
  }
}
