package io.skep.releases;

import io.skep.testbed.ComposeTools;
import io.skep.testbed.EngineHost;
import io.skep.testbed.LocalDaemon;
import io.skep.testbed.Ran;
import io.skep.testbed.SkepDaemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Runs {@code script.sh}. {@code keep.sh} calls it to record a release's results. */
public final class ReleaseScript {
  private ReleaseScript() {}

  /** Arguments: the file for the results, and a built checkout of the release. */
  public static void main(String[] arguments) throws IOException {
    Path checkout = Path.of(arguments[1]);
    try (EngineHost host = EngineHost.start("script")) {
      SkepDaemon daemon = SkepDaemon.prepared(host, host.folder().resolve("data"));
      daemon.environment("SKEP_NO_BUILD", "1");
      daemon.install(checkout.resolve("skep"));
      daemon.restart();
      daemon.docker().ok("swarm", "init", "--advertise-addr", "127.0.0.1");
      int format = format(daemon);
      Files.writeString(Path.of(arguments[0]), run(host, daemon, checkout, format));
      System.err.println(Files.readString(host.folder().resolve("steps.log")));
    }
  }

  /** Returns the format of the swarm; release 0.1.0 does not tell it. */
  static int format(SkepDaemon daemon) {
    Ran status = daemon.skep("api", "GET", "/skep/v1/upgrade");
    return status.exit() == 0 ? LocalDaemon.json(status.out()).path("format").asInt() : 1;
  }

  /** Returns the results of the steps for this format, with the checkout's {@code skep}. */
  static String run(EngineHost host, SkepDaemon daemon, Path checkout, int format) {
    ProcessBuilder script =
        host.inside(
            List.of(
                "sh",
                "-ec",
                "mkdir -p /run/skep; ln -s \"$1\" \"${1%/*}/no-contexts\" /run/skep; cd \"$0\"; shift; exec \"$@\"",
                host.folder().toString(),
                daemon.uri().getPath(),
                Kept.ALL.resolve("script.sh").toAbsolutePath().toString(),
                Integer.toString(format),
                host.engineUri().toString()));
    script.environment().put("PATH", checkout.toAbsolutePath() + ":" + ComposeTools.path());
    script.environment().put("SKEP_NO_BUILD", "1");
    return Ran.of(Duration.ofMinutes(10), script).orThrow();
  }
}
