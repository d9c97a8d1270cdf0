package io.skep.daemon.manager;

import io.skep.access.Access;
import io.skep.command.SwarmClock;
import io.skep.state.LiveView;
import io.skep.transport.ControlClient;
import io.skep.transport.ControlException;
import io.skep.transport.ControlJson;
import io.skep.transport.ControlRoutes;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Passes the swarm's steady time ({@link SwarmClock}) between managers, so that delays keep their
 * length when a manager with a different wall clock becomes the leader.
 */
record ClockSync(SwarmClock clock, ControlClient client) {
  private static final String PATH = "/control/v1/steady-time";
  private static final Duration STARTUP_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(10);

  /** Followers answer too, because a manager may start while the swarm has no leader. */
  ControlRoutes routes(LiveView view) {
    return ControlRoutes.none()
        .with(
            "GET",
            PATH,
            Access.MANAGER,
            _ ->
                CompletableFuture.completedFuture(
                    clock
                        .read(view.current())
                        .map(ControlJson::ok)
                        .orElseThrow(() -> new ControlException(503, "the time is not known"))));
  }

  /**
   * Asks the given managers, unless the time is known. Completes at the first answer, when all
   * requests have failed, or on timeout; a later answer is still used. Never fails.
   */
  CompletableFuture<Void> initialize(List<String> managers) {
    if (clock.isSynchronized()) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<Void> done = new CompletableFuture<>();
    CompletableFuture<?>[] requests =
        managers.stream()
            .map(each -> ask(ControlClient.address(each)).thenAccept(done::complete))
            .toArray(CompletableFuture<?>[]::new);
    var _ = CompletableFuture.allOf(requests).whenComplete((_, _) -> done.complete(null));
    return done.completeOnTimeout(null, STARTUP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Polls the leader until the thread is interrupted, because the hosts' clocks drift apart. */
  void follow(Supplier<Optional<InetSocketAddress>> leader) {
    try {
      while (true) {
        var _ = leader.get().map(this::ask);
        Thread.sleep(clock.isSynchronized() ? POLL_INTERVAL : RETRY_INTERVAL);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Fails if the manager does not know the time, or runs a release before 0.5.0. */
  private CompletableFuture<Void> ask(InetSocketAddress manager) {
    Consumer<SwarmClock.Reading> onAnswer = clock.beginRequest();
    return client
        .get(manager, PATH, SwarmClock.Reading.class)
        .thenAccept(onAnswer)
        .toCompletableFuture();
  }
}
