package io.skep.daemon;

import ch.qos.logback.classic.LoggerContext;
import io.skep.agent.docker.DockerEngine;
import io.skep.cli.OwnVersion;
import io.skep.daemon.settings.DaemonOptions;
import io.skep.daemon.settings.Settings;
import io.skep.daemon.socket.ActivatedSocket;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code skep daemon} and its options. */
@Command(
    name = "daemon",
    mixinStandardHelpOptions = true,
    versionProvider = OwnVersion.class,
    description = "Run the daemon in the foreground, until SIGTERM or SIGINT.")
final class DaemonCommand implements Callable<Integer> {
  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description = "the directory for all of the daemon's state (default: ${DEFAULT-VALUE})",
      defaultValue = "/var/lib/skep")
  private Path dataDir = Path.of("/var/lib/skep");

  @Option(
      names = {"--host", "-H"},
      paramLabel = "URL",
      description =
          "where the API listens: unix:///PATH, or tcp://ADDR:PORT on loopback only; may"
              + " be repeated (default: unix:///run/skep/skep.sock)")
  private List<String> hosts = new ArrayList<>();

  @Option(
      names = "--engine",
      paramLabel = "URL",
      description =
          "the Docker Engine that runs this node's containers (default: ${DEFAULT-VALUE})",
      defaultValue = "unix:///var/run/docker.sock")
  private String engine = "unix:///var/run/docker.sock";

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "a configuration file that overrides the default settings")
  private @Nullable Path config;

  @Option(
      names = "--swarm-default-advertise-addr",
      paramLabel = "ADDR",
      description = "the address or interface to advertise if 'docker swarm init' names none")
  private @Nullable String defaultAdvertiseAddress;

  @Option(
      names = "--node-generic-resource",
      paramLabel = "KIND=VALUE",
      description =
          "a resource that services can reserve: KIND=NAME or KIND=COUNT; may be repeated"
              + " (default: those that the engine reports)")
  private List<String> genericResources = new ArrayList<>();

  @Option(
      names = "--metrics-addr",
      paramLabel = "ADDR:PORT",
      description =
          "serve Prometheus metrics at /metrics on this address, without authentication;"
              + " :9323 listens on all addresses (default: only through the API)")
  private @Nullable String metrics;

  @Override
  public Integer call() throws InterruptedException {
    List<String> listen = hosts.isEmpty() ? List.of("unix:///run/skep/skep.sock") : hosts;
    // Skep may hold Docker's default socket path
    String engineUrl = ActivatedSocket.resolveEngineAddress(engine);
    DaemonOptions options =
        new DaemonOptions(
            dataDir.toAbsolutePath(),
            listen.stream().map(host -> DaemonOptions.parseAddress("--host", host)).toList(),
            DaemonOptions.parseAddress("--engine", engineUrl),
            new DockerEngine(URI.create(engineUrl), DaemonOptions.parseResources(genericResources)),
            Settings.load(config).validated(),
            defaultAdvertiseAddress,
            Optional.ofNullable(metrics).map(DaemonOptions::parseMetricsAddress));
    if (LoggerFactory.getILoggerFactory() instanceof LoggerContext log) {
      RepeatedMessages.install(log); // rate-limits repeated log messages
      FormerLoggers.installIn(log); // keeps log configurations with old class names working
    }
    Daemon.run(options);
    return 0;
  }
}
