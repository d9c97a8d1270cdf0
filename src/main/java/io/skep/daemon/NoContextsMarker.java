package io.skep.daemon;

import io.skep.api.http.ListenAddress;
import io.skep.model.Default;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains a marker file beside the Skep daemon's socket that tells the CLI to use this daemon and
 * ignore the current Docker context. The file exists until the swarm adopts the newer default
 * behaviour {@link Default#DOCKER_CONTEXT}. It outlives the daemon, so that the CLI does not switch
 * to another swarm while this daemon is down.
 */
final class NoContextsMarker {
  private static final Logger LOG = LoggerFactory.getLogger(NoContextsMarker.class);
  private static final Duration UPDATE_INTERVAL = Duration.ofSeconds(2);

  private final List<Path> files;
  private final IntSupplier defaults;
  private int lastDefaults;

  private NoContextsMarker(List<ListenAddress> hosts, IntSupplier defaults) {
    this.defaults = defaults;
    this.files =
        hosts.stream()
            .flatMap(
                host ->
                    host instanceof ListenAddress.Unix(Path path)
                        ? Stream.of(path)
                        : Stream.empty())
            .filter(socket -> socket.endsWith("skep.sock"))
            .map(socket -> socket.resolveSibling(Default.NO_CONTEXTS_FILE))
            .toList();
  }

  /** {@code defaults} returns the format number of the release whose defaults the swarm uses. */
  static void start(ActorSystem<?> system, List<ListenAddress> hosts, IntSupplier defaults) {
    NoContextsMarker marker = new NoContextsMarker(hosts, defaults);
    var _ =
        system
            .scheduler()
            .scheduleWithFixedDelay(
                UPDATE_INTERVAL, UPDATE_INTERVAL, marker::update, system.executionContext());
    marker.update();
  }

  private synchronized void update() {
    int current = defaults.getAsInt();
    if (current == lastDefaults) {
      return;
    }
    lastDefaults = current;
    for (Path file : files) {
      try {
        if (Default.DOCKER_CONTEXT.isAdoptedIn(current)) {
          Files.deleteIfExists(file);
        } else {
          Files.write(file, new byte[0]);
        }
      } catch (IOException e) {
        LOG.warn(
            "could not update {}, which tells the CLI whether to use Docker contexts", file, e);
      }
    }
  }
}
