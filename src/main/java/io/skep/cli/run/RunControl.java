package io.skep.cli.run;

import io.skep.cli.client.ApiClient;
import io.skep.cli.client.CommandFailed;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/** Forwards this process's input, signals and terminal size to the task of {@code skep run}. */
final class RunControl {
  private static final int BUFFER_BYTES = 256 << 10;
  private static final int SIGNAL_EXIT_BASE = 128;
  private static final int MAX_ATTEMPTS = 30;

  private final ApiClient api;
  private final String path;
  private final CompletableFuture<Integer> exit;
  private final AtomicBoolean signalled = new AtomicBoolean();

  /** Completes {@code exit} if this process has to end before the remote command does. */
  RunControl(ApiClient api, String id, CompletableFuture<Integer> exit) {
    this.api = api;
    this.path = "/skep/v1/runs/" + id + "/";
    this.exit = exit;
  }

  void forwardSignals() {
    Signals.on("INT", () -> signal("INT", 2));
    Signals.on("TERM", () -> signal("TERM", 15));
  }

  /** Forwards the first signal. A second one ends this process, which also stops the task. */
  private void signal(String name, int number) {
    if (signalled.getAndSet(true) || !tryPost("signal?signal=" + name)) {
      exit.complete(SIGNAL_EXIT_BASE + number);
    }
  }

  void forwardResizes() {
    Signals.on("WINCH", this::resize);
  }

  private synchronized void resize() {
    List<Integer> size = LocalTerminal.size();
    if (!size.isEmpty()) {
      var _ = tryPost("resize?h=" + size.getFirst() + "&w=" + size.getLast());
    }
  }

  private boolean tryPost(String action) {
    try {
      api.postBytes(path + action, new byte[0]);
      return true;
    } catch (CommandFailed e) {
      return false;
    }
  }

  /** Blocks until the input ends. With a TTY, the remote input may reopen after a disconnect. */
  void forwardInput(InputStream in, boolean tty) {
    byte[] buffer = new byte[BUFFER_BYTES];
    try {
      for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
        if (!postInput("input", Arrays.copyOf(buffer, count)) && !tty) {
          return;
        }
      }
      var _ = postInput("input?close=true", new byte[0]);
    } catch (IOException | CommandFailed e) {
      exit.completeExceptionally(new CommandFailed("cannot pass on the input: " + e.getMessage()));
    }
  }

  /** Returns false if the command no longer accepts input. */
  private boolean postInput(String action, byte[] bytes) {
    for (int attempt = 1; ; attempt++) {
      try {
        api.postBytes(path + action, bytes);
        return true;
      } catch (CommandFailed e) {
        if (e.status() == 404 || e.status() == 409) {
          return false;
        }
        // After 503 or 429, as in an election, the daemon has not consumed the bytes: retry.
        if ((e.status() != 503 && e.status() != 429) || attempt == MAX_ATTEMPTS) {
          throw e;
        }
        LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
      }
    }
  }
}
