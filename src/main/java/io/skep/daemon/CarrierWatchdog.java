package io.skep.daemon;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds carrier threads while no virtual thread can run. One that blocks while loading a class pins
 * its carrier, and if all carriers are pinned waiting for another, the JVM is deadlocked.
 */
final class CarrierWatchdog {
  private static final Logger LOG = LoggerFactory.getLogger(CarrierWatchdog.class);

  /** The JVM's default limit on carrier threads. */
  private static final int MAX_CARRIERS = 256;

  private CarrierWatchdog() {}

  /** Runs until interrupted. The interval is also the timeout of each probe. */
  static Thread start(Duration interval) {
    return Thread.ofPlatform().daemon().name("carrier-watchdog").start(() -> watch(interval));
  }

  private static void watch(Duration interval) {
    try {
      while (true) {
        if (!canRunVirtualThread(interval)) {
          addCarriers(interval);
        }
        Thread.sleep(interval);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static boolean canRunVirtualThread(Duration interval) throws InterruptedException {
    return Thread.startVirtualThread(() -> {}).join(interval);
  }

  private static void addCarriers(Duration interval) throws InterruptedException {
    var scheduler = ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
    int normalParallelism = scheduler.getParallelism();
    try {
      do {
        scheduler.setParallelism(Math.min(MAX_CARRIERS, 4 * scheduler.getParallelism()));
        // The pool starts a carrier only for new work, so submit a probe. The second probe queues
        // behind all work that was stalled.
        var _ = canRunVirtualThread(interval);
        Thread.sleep(interval);
      } while (!canRunVirtualThread(interval));
    } finally {
      scheduler.setParallelism(normalParallelism);
    }
    // Logged only after the stall, because logging may load classes.
    LOG.info("virtual threads were stalled, and went on with additional carrier threads");
  }
}
