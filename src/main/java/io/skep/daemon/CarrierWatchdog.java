package io.skep.daemon;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds carrier threads while no virtual thread can run. A virtual thread that blocks while loading
 * a class pins its carrier. If all carriers are pinned waiting for another virtual thread, the JVM
 * is deadlocked.
 */
final class CarrierWatchdog {
  private static final Logger LOG = LoggerFactory.getLogger(CarrierWatchdog.class);

  /** The JVM's default limit on carrier threads. */
  private static final int MOST_CARRIERS = 256;

  private CarrierWatchdog() {}

  /** Runs until interrupted. The interval is also the timeout of each probe. */
  static Thread start(Duration patience) {
    return Thread.ofPlatform().daemon().name("carrier-watchdog").start(() -> watch(patience));
  }

  private static void watch(Duration patience) {
    try {
      while (true) {
        if (!virtualThreadRuns(patience)) {
          addCarriers(patience);
        }
        Thread.sleep(patience);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static boolean virtualThreadRuns(Duration patience) throws InterruptedException {
    return Thread.startVirtualThread(() -> {}).join(patience);
  }

  private static void addCarriers(Duration patience) throws InterruptedException {
    var scheduler = ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
    int usual = scheduler.getParallelism();
    try {
      do {
        scheduler.setParallelism(Math.min(MOST_CARRIERS, 4 * scheduler.getParallelism()));
        // The pool starts a carrier only for new work, so submit a probe. The second probe queues
        // behind all work that was stalled.
        var _ = virtualThreadRuns(patience);
        Thread.sleep(patience);
      } while (!virtualThreadRuns(patience));
    } finally {
      scheduler.setParallelism(usual);
    }
    // Logged only after the stall, because logging may load classes.
    LOG.info("virtual threads were stalled, and went on with additional carrier threads");
  }
}
