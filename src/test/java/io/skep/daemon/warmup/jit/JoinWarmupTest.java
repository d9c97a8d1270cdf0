package io.skep.daemon.warmup.jit;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.skep.testbed.LocalDaemon;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

@Tag("integration")
final class JoinWarmupTest {
  private final Logger logger = (Logger) LoggerFactory.getLogger(JoinWarmup.class);
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();
  @TempDir private Path folder;

  @BeforeEach
  void listen() {
    log.list = new CopyOnWriteArrayList<>();
    log.start();
    logger.addAppender(log);
    logger.setLevel(Level.INFO);
  }

  @AfterEach
  void unlisten() {
    logger.detachAppender(log);
    logger.setLevel(null);
  }

  /** The log has a line for the rehearsal's start, and one for its end. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aDaemonJoinsAsItselfDuringAndAfterTheRehearsal(int lines) throws IOException {
    try (LocalDaemon manager = new LocalDaemon(folder.resolve("m"))) {
      String address = manager.init();
      try (LocalDaemon worker = new LocalDaemon(folder.resolve("w"), "skep.practice-writes = 1")) {
        await().until(() -> log.list.size() >= lines);
        assertThat(folder.resolve("w/swarm")).doesNotExist();

        worker.join(manager, address, "Worker");

        await().until(() -> log.list.size() == 2);
        assertThat(log.list.getLast().getFormattedMessage()).isEqualTo("the warm-up has ended");
        await()
            .untilAsserted(
                () ->
                    assertThat(manager.get("/nodes").findValuesAsText("State"))
                        .containsExactly("ready", "ready"));
      }
    }
  }
}
