package io.skep.daemon;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has the launcher script create missing JVM start-up caches in the background, for the next start.
 * Creating them before the first start would extend the downtime of an upgrade. The launcher
 * decides when to begin, and aborts when this process exits.
 */
public final class StartupCaches implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StartupCaches.class);

  /** The path of the launcher. The launcher sets this property if a cache is missing. */
  private static final String LAUNCHER_PROPERTY = "skep.launcher";

  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

  private final Process process;
  private volatile boolean closed;

  private StartupCaches(Process process) {
    this.process = process;
  }

  public static Optional<StartupCaches> createIfMissing() {
    return Optional.ofNullable(System.getProperty(LAUNCHER_PROPERTY))
        .flatMap(StartupCaches::create);
  }

  /** Starts the creation; empty if the launcher cannot be run, which is logged. */
  static Optional<StartupCaches> create(String launcher) {
    // "beside": while the Skep daemon is running.
    ProcessBuilder builder = new ProcessBuilder(List.of(launcher, "make-caches", "beside"));
    builder.redirectErrorStream(true);
    // Use the running build and JVM, even if newer ones have been installed since.
    builder
        .environment()
        .putAll(Map.of("SKEP_NO_BUILD", "1", "JAVA_HOME", System.getProperty("java.home")));
    try {
      StartupCaches caches = new StartupCaches(builder.start());
      Thread.ofVirtual().name("skep-caches").start(caches::logResult);
      return Optional.of(caches);
    } catch (IOException e) {
      LOG.warn("could not create the start-up caches; later starts will be slower", e);
      return Optional.empty();
    }
  }

  /** Logs the result. The output is only a few lines, so the pipe can hold it until the end. */
  private void logResult() {
    try {
      int exit = process.waitFor();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (exit == 0) {
        LOG.info("made the start-up caches; the next start is faster");
      } else if (!closed) {
        LOG.warn("a start-up cache is missing, the next start tries again: {}", output.strip());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (IOException e) {
      LOG.debug("closed meanwhile", e);
    }
  }

  /** Stops the creation. The next start of Skep tries again. */
  @Override
  public void close() throws IOException {
    closed = true;
    process.getOutputStream().close(); // the launcher stops when its standard input is closed
    try {
      if (!process.waitFor(STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
        LOG.warn("the creation of the start-up caches did not stop within {}", STOP_TIMEOUT);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
