package io.skep.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.MDC;

/** A full disk made a daemon log thousands of lines a minute, with a stack trace at each retry. */
final class RepeatedMessagesTest {
  private final IOException full = new IOException("No space left on device");

  private final LoggerContext context = new LoggerContext();
  private final Logger log = context.getLogger("org.apache.ratis");
  private final ListAppender<ILoggingEvent> written = new ListAppender<>();
  private final List<Runnable> timers = new ArrayList<>();
  private long nanos;

  @BeforeEach
  void install() {
    context.setMDCAdapter(MDC.getMDCAdapter());
    new RepeatedMessages(() -> nanos, timers::add).installIn(context);
    configure();
  }

  private void configure() {
    written.start();
    log.addAppender(written);
    log.setLevel(Level.INFO);
  }

  private void passAMinute() {
    nanos += Duration.ofMinutes(1).toNanos();
    timers.forEach(Runnable::run);
    timers.clear();
  }

  private List<String> lines() {
    return written.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
  }

  @Test
  void aLastingFailureGivesTenLinesOneTraceAndThenALineAMinute() {
    for (int minute = 0; minute < 5; minute++) {
      for (int i = 0; i < 100; i++) {
        log.warn("cannot write {}", "file" + i, full);
      }
      passAMinute();
    }
    assertThat(lines()).hasSize(15);
    assertThat(written.list).filteredOn(event -> event.getThrowableProxy() != null).hasSize(1);
    assertThat(lines().get(1)).isEqualTo("cannot write file1: " + full);
    assertThat(lines().getLast())
        .isEqualTo(
            "cannot write file99: "
                + full
                + " (the last of 100 such messages in a minute) (60 s ago)");
    assertThat(written.list).allMatch(event -> event.getLevel().equals(Level.WARN));
  }

  @Test
  void finishedTextsOfLibrariesAreOfOneKindAndHideNoOther() {
    for (int i = 0; i < 100; i++) {
      log.error("m1@group-" + i + ": failed to append $entry " + i, full);
      log.error("{}", "persist of task|a" + i + " failed");
    }
    log.error("{}", "something else");
    assertThat(lines()).hasSize(21).endsWith("something else");
  }

  @Test
  void informationPassesUnlessItIsTheSame() {
    for (int i = 0; i < 100; i++) {
      log.info("node {} has joined", i);
      log.info("trying again");
    }
    assertThat(lines()).hasSize(110);
  }

  @Test
  void aKindPassesAgainAfterAQuietTime() {
    for (int i = 0; i < 20; i++) {
      log.warn("failed");
    }
    passAMinute();
    passAMinute();
    log.warn("failed");
    assertThat(lines()).hasSize(12).endsWith("failed");
  }

  @Test
  void itHoldsForANewConfigurationButNotForDebugging() {
    context.reset();
    configure();
    for (int i = 0; i < 20; i++) {
      log.warn("failed");
    }
    assertThat(lines()).hasSize(10);
    log.setLevel(Level.DEBUG);
    log.warn("failed");
    assertThat(lines()).hasSize(11);
  }
}
