package io.skep.external.process;

import java.time.Duration;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;

/**
 * Runs a command's cleanups when its process ends, as after Ctrl-C. They run one by one, newest
 * first, because a later one may need what an earlier one closes, such as an SSH tunnel.
 */
public final class ExitHooks {
  /** How long a cleanup may delay the next. */
  private static final Duration HOOK_TIMEOUT = Duration.ofSeconds(10);

  private static final Deque<Runnable> HOOKS = new ConcurrentLinkedDeque<>();
  private static volatile boolean isExiting;

  private ExitHooks() {}

  public static synchronized void add(Runnable cleanup) {
    if (HOOKS.isEmpty() && !isExiting) {
      Runtime.getRuntime().addShutdownHook(new Thread(ExitHooks::runAll));
    }
    HOOKS.push(cleanup);
  }

  /** Whether the cleanups have begun, so that a closed connection is no failure. */
  public static boolean isExiting() {
    return isExiting;
  }

  private static void runAll() {
    isExiting = true;
    try {
      for (Runnable hook = HOOKS.poll(); hook != null; hook = HOOKS.poll()) {
        var _ = Thread.ofPlatform().start(hook).join(HOOK_TIMEOUT);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
