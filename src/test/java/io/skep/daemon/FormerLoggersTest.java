package io.skep.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.joran.spi.JoranException;
import ch.qos.logback.core.read.ListAppender;
import io.skep.daemon.FormerLoggers.Rename;
import io.skep.releases.Kept;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A log configuration that was written for any release keeps its effect. */
final class FormerLoggersTest {
  /** Loggers of a release whose code is gone. */
  private static final Set<String> DELETED = Set.of();

  private final LoggerContext context = new LoggerContext();

  @BeforeEach
  void start() {
    context.setMDCAdapter(new LogbackMDCAdapter());
  }

  @Test
  void everyLoggerOfAReleaseHasItsNameOrAMove() throws IOException {
    List<Rename> moves = FormerLoggers.renames();
    List<String> moved = moves.stream().map(Rename::former).toList();
    for (Kept release : Kept.all().toList()) {
      assertThat(Files.readAllLines(release.file("loggers.txt")))
          .isNotEmpty()
          .filteredOn(name -> !exists(name) && !moved.contains(name) && !DELETED.contains(name))
          .as("add these to former-loggers.txt, or to DELETED")
          .isEmpty();
    }
    assertThat(moves).filteredOn(move -> !exists(move.current())).as("stale moves").isEmpty();
  }

  @Test
  void aLevelAppliesToThePresentNameAlsoAfterTheFileHasChanged() throws JoranException {
    configure("<logger name='io.skep.trail' level='DEBUG'/>");
    FormerLoggers.installIn(context);
    assertThat(level("audit.trail.TrailSchema")).isEqualTo(Level.DEBUG);
    assertThat(level("audit.webhook.WebhookSender")).isEqualTo(Level.WARN);
    configure(
        """
        <logger name='io.skep.webhook.Delivery' level='OFF'/>
        <logger name='io.skep.ca' level='DEBUG'/>
        <logger name='io.skep.migration' level='INFO'/>
        <logger name='io.skep.app.KeptState' level='ERROR'/>
        """);
    assertThat(level("audit.trail.TrailWriter")).isEqualTo(Level.WARN);
    assertThat(level("audit.webhook.WebhookSender")).isEqualTo(Level.OFF);
    assertThat(level("transport.JoinClient")).isEqualTo(Level.DEBUG);
    assertThat(level("compose")).isEqualTo(Level.INFO);
    assertThat(level("node.SwarmStateFile")).isEqualTo(Level.ERROR);
    assertThat(level("node.Autolock")).isEqualTo(Level.WARN);
  }

  @Test
  void theClosestLevelWinsAndThePresentNameWinsATie() throws JoranException {
    configure(
        """
        <logger name='io.skep.api' level='OFF'/>
        <logger name='io.skep.daemon.manager' level='DEBUG'/>
        <logger name='io.skep.leader' level='ERROR'/>
        """);
    FormerLoggers.installIn(context);
    assertThat(level("api.control.ManagerPromotion")).isEqualTo(Level.DEBUG);
    assertThat(level("leader.Leader")).isEqualTo(Level.ERROR);
  }

  @Test
  void anAppenderGetsEachMessageOnce() throws JoranException {
    configure(
        """
        <appender name='hooks' class='ch.qos.logback.core.read.ListAppender'/>
        <appender name='trail' class='ch.qos.logback.core.read.ListAppender'/>
        <logger name='io.skep.webhook'><appender-ref ref='hooks'/></logger>
        <logger name='io.skep.trail' additivity='false'><appender-ref ref='trail'/></logger>
        """);
    FormerLoggers.installIn(context);
    context.getLogger("io.skep.audit.webhook.WebhookSender").warn("hook");
    context.getLogger("io.skep.audit.trail.TrailWriter").warn("row");
    assertThat(messages("io.skep.webhook", "hooks")).containsExactly("hook");
    assertThat(messages("io.skep.trail", "trail")).containsExactly("row");
    assertThat(messages("ROOT", "all")).containsExactly("hook");
  }

  private void configure(String loggers) throws JoranException {
    String file =
        """
        <configuration>
          <appender name='all' class='ch.qos.logback.core.read.ListAppender'/>
          %s
          <root level='WARN'><appender-ref ref='all'/></root>
        </configuration>
        """
            .formatted(loggers);
    context.reset();
    JoranConfigurator configurator = new JoranConfigurator();
    configurator.setContext(context);
    configurator.doConfigure(new ByteArrayInputStream(file.getBytes(StandardCharsets.UTF_8)));
  }

  private Level level(String name) {
    return context.getLogger("io.skep." + name).getEffectiveLevel();
  }

  private List<String> messages(String logger, String appender) {
    return ((ListAppender<ILoggingEvent>) context.getLogger(logger).getAppender(appender))
        .list.stream().map(ILoggingEvent::getMessage).toList();
  }

  private static boolean exists(String name) {
    String path = "src/main/java/" + name.replace('.', '/');
    return Files.exists(Path.of(path)) || Files.exists(Path.of(path + ".java"));
  }
}
