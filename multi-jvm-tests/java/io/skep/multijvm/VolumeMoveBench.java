package io.skep.multijvm;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.model.json.PlainJson;
import io.skep.testbed.Ran;
import io.skep.testbed.SkepDaemon;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * {@code skep bench-volumes [ROUNDS [VOLUME]]}: moves volumes between two workers, in turn with
 * rsync over SSH; see {@code docs/dev/benchmarks.md}.
 */
public final class VolumeMoveBench {
  private static final Duration LIMIT = Duration.ofMinutes(15);

  /** The same change for each volume, which only the last pass can find. */
  private static final String TASK =
      "trap 'dd if=/dev/urandom of=/data/last bs=1M count=16 conv=notrunc; exit' TERM; sleep 99999 & wait";

  /** A volume, and the script that fills it. */
  private record Content(String name, String script) {}

  private static final List<Content> CONTENTS =
      List.of(
          new Content("32 MiB in 2 files", "head -c 32M /dev/urandom | split -b 16M"),
          new Content("2 GiB in 8 files", "head -c 2G /dev/urandom | split -b 256M"),
          new Content("2 GiB in the file that changes", "head -c 2G /dev/urandom >last"),
          new Content(
              "100,000 files of 4 KiB",
              "for d in $(seq 200); do mkdir $d; head -c 2000K /dev/urandom | split -b 4K - $d/; done"));

  private final Swarm swarm;
  private final String key;

  /** The host that has the volume; 1 or 2. */
  private int from = 1;

  private VolumeMoveBench(Swarm swarm) {
    this.swarm = swarm;
    this.key = swarm.host(0).folder() + "/key";
  }

  /** By default three rounds for each volume; a part of a name, such as KiB, selects one. */
  public static void main(String[] arguments) throws IOException {
    int rounds = arguments.length == 0 ? 3 : Integer.parseInt(arguments[0]);
    try (Swarm swarm = Swarm.ofHosts(Member.Kind.SKEP, "volumes0", "volumes1", "volumes2")) {
      for (int number = 0; number < 3; number++) {

        swarm.daemon(number).asInstalled();
        swarm.daemon(number).restart();
      }
      VolumeMoveBench bench = new VolumeMoveBench(swarm);
      bench.start();
      for (Content content : CONTENTS) {
        if (arguments.length < 2 || content.name().contains(arguments[1])) {
          bench.measure(content, rounds);
        }
      }
    }
    System.exit(0);
  }

  private void start() {
    run(
        0,
        "ssh-keygen -q -t ed25519 -N '' -f %1$s; echo \"* $(cat %1$s.pub)\" >%1$s.known"
            .formatted(key));
    swarm.init();
    for (int worker = 1; worker <= 2; worker++) {
      swarm.join(worker);
      swarm.daemon(worker).stop();
      swarm.daemon(worker).restart(); // Now with a worker's options for the JVM.
      run(
          worker,
          """
      mkdir -p /run/sshd
      /usr/sbin/sshd -f /dev/null -h %1$s -o StrictModes=no -o AuthorizedKeysFile=%1$s.pub
      """
              .formatted(key));
    }
    swarm.docker(0).ok("node", "update", "--availability", "pause", swarm.host(0).name());
    swarm.docker(0).ok("node", "update", "--availability", "pause", swarm.host(2).name());
    swarm
        .docker(0)
        .ok(
            "service",
            "create",
            "-q",
            "--name",
            "db",
            "--no-resolve-image",
            "--mount",
            "src=data,dst=/data",
            "busybox",
            "sh",
            "-c",
            TASK);
    swarm.docker(0).ok("node", "update", "--availability", "active", swarm.host(2).name());
  }

  private void measure(Content content, int rounds) throws IOException {
    run(from, "cd %s; find . -mindepth 1 -delete; %s".formatted(data(from), content.script()));
    System.out.println(content.name());
    List<Double> ratios = new ArrayList<>();
    List<Double> stops = new ArrayList<>();
    for (int round = 0; round < rounds; round++) {
      double rsync = rsync("-aHAXS");
      double plain = rsync("-a");
      Map<String, Instant> events = move();
      double move = seconds(events, "MoveStarted");
      ratios.add(Math.min(rsync, plain) / move);
      stops.add(seconds(events, "DataCopied"));
      System.out.printf(
          Locale.ROOT,
          "  rsync -aHAXS %.2f s, rsync -a %.2f s, move %.2f s, of which stopped %.2f s%n",
          rsync,
          plain,
          move,
          stops.getLast());
    }
    System.out.printf(
        Locale.ROOT,
        "  medians: %.2f times the speed of the faster rsync, stopped %.2f s%n",
        median(ratios),
        median(stops));
  }

  /** Returns the seconds until the copy is on the disk, which is also when a move ends. */
  private double rsync(String options) {
    String target = swarm.host(3 - from).folder() + "/rsync";
    run(from, "sync -f " + data(from));
    long start = System.nanoTime();
    run(
        from,
        "rsync %5$s -e 'ssh -F none -i %1$s -o UserKnownHostsFile=%1$s.known' %2$s/ %3$s:%4$s"
            .formatted(key, data(from), swarm.host(3 - from).address(), target, options));
    run(3 - from, "sync -f " + target);
    double seconds = (System.nanoTime() - start) / 1e9;
    run(3 - from, "rm -r %s; sync -f %s".formatted(target, data(from)));
    return seconds;
  }

  /** Returns the time of each of the move's events. */
  private Map<String, Instant> move() throws IOException {
    SkepDaemon manager = swarm.daemon(0);
    manager
        .skep(LIMIT, "data", "move", "--yes", "db.1", "--to", swarm.host(3 - from).name())
        .orThrow();
    Map<String, Instant> times = new HashMap<>();
    for (String line : manager.skep("log", "--object", "db", "--json").orThrow().lines().toList()) {
      JsonNode event = PlainJson.MAPPER.readTree(line);
      times.put(event.path("event").asText(), Instant.parse(event.path("time").asText()));
    }
    for (String old :
        swarm.host(from).docker().lines("volume", "ls", "-qf", "label=io.skep.move")) {
      swarm.host(from).docker().ok("volume", "rm", old);
    }
    from = 3 - from;
    return times;
  }

  private static double seconds(Map<String, Instant> events, String since) {
    return Duration.between(events.get(since), events.get("DataMoved")).toNanos() / 1e9;
  }

  private static double median(List<Double> values) {
    return values.stream().sorted().toList().get(values.size() / 2);
  }

  private String data(int host) {
    return swarm.host(host).folder() + "/docker/volumes/data/_data";
  }

  private void run(int host, String script) {
    Ran.of(LIMIT, swarm.host(host).inside(List.of("sh", "-ec", script))).orThrow();
  }
}
