package io.skep.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class CarrierWatchdogTest {
  @Test
  void aJvmWhoseCarriersAllWaitForAClassGoesOn() throws IOException, InterruptedException {
    Process jvm =
        new ProcessBuilder(
                System.getProperty("java.home") + "/bin/java",
                "-Djdk.virtualThreadScheduler.parallelism=2",
                "-cp",
                System.getProperty("java.class.path"),
                Deadlock.class.getName())
            .start();
    try {
      assertThat(jvm.waitFor(1, TimeUnit.MINUTES)).isTrue();
      assertThat(jvm.exitValue()).isZero();
    } finally {
      jvm.destroyForcibly();
    }
  }

  @Test
  void aJvmThatOnlyEmbedsDaemonsIsWatchedToo() throws ClassNotFoundException {
    Class.forName(Daemon.class.getName());
    assertThat(Thread.getAllStackTraces().keySet())
        .map(Thread::getName)
        .contains("carrier-watchdog");
  }

  static final class Deadlock {
    private static final CompletableFuture<String> AWAITED = new CompletableFuture<>();

    static final class Slow {
      static final String VALUE = AWAITED.join();

      private Slow() {}
    }

    private Deadlock() {}

    public static void main(String[] arguments) throws InterruptedException {
      for (int i = 0; i < 20; i++) {
        Thread.startVirtualThread(() -> System.out.println(Slow.VALUE));
      }
      Thread last = Thread.startVirtualThread(() -> AWAITED.complete("loaded"));
      if (last.join(Duration.ofMillis(500))) {
        throw new AssertionError("this JVM needs no watchdog");
      }
      CarrierWatchdog.start(Duration.ofMillis(100));
      last.join();
    }
  }
}
