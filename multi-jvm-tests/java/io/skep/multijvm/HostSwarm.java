package io.skep.multijvm;

import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineHost;
import io.skep.testbed.Lan;
import io.skep.testbed.Ran;
import io.skep.testbed.SkepDaemon;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/** A swarm of one manager and some workers, each on a host of its own with an engine. */
record HostSwarm(Lan lan, List<EngineHost> hosts, List<SkepDaemon> daemons)
    implements AutoCloseable {
  /**
   * Keeps the leader until a test kills it, although a busy machine stalls it for seconds. A split
   * vote then takes longer too, so requests wait longer.
   */
  static final String STEADY_LEADER =
      "skep.raft-journal.election-timeout = 5s\nskep.leader-wait = 30s";

  private static final Duration LIMIT = Duration.ofSeconds(20);

  /** Starts the hosts; the first one is the manager. */
  static HostSwarm start(String name, int count, String... settings) {
    Lan lan = Lan.start();
    List<EngineHost> hosts =
        IntStream.range(0, count).mapToObj(i -> EngineHost.start(name + i, lan, "", 0)).toList();
    HostSwarm swarm =
        new HostSwarm(lan, hosts, hosts.stream().map(host -> started(host, settings)).toList());
    swarm.docker(0).ok("swarm", "init", "--advertise-addr", hosts.getFirst().address());
    IntStream.range(1, count).forEach(swarm::join);
    return swarm;
  }

  private static SkepDaemon started(EngineHost host, String... settings) {
    try {
      return settings.length == 0
          ? SkepDaemon.start(host)
          : SkepDaemon.start(
              host,
              "--config",
              Files.write(host.folder().resolve("skep.conf"), List.of(settings)).toString());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  EngineHost host(int number) {
    return hosts.get(number);
  }

  SkepDaemon daemon(int number) {
    return daemons.get(number);
  }

  /** The stock client for a host's daemon. */
  DockerCli docker(int number) {
    return daemons.get(number).docker();
  }

  /** Makes a host a worker. */
  void join(int number) {
    String token = docker(0).ok("swarm", "join-token", "-q", "worker");
    String own = host(number).address();
    String manager = host(0).address() + ":2377";
    docker(number).ok("swarm", "join", "--token", token, "--advertise-addr", own, manager);
  }

  /** Runs a shell script on a host. */
  Ran run(int number, String script) {
    return Ran.of(LIMIT, host(number).inside(List.of("sh", "-c", script)));
  }

  @Override
  public void close() {
    hosts.forEach(EngineHost::close);
    lan.close();
  }
}
