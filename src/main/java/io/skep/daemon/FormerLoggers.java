package io.skep.daemon;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.core.spi.ConfigurationEvent.EventType;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Keeps old log configurations working after classes were renamed. Levels and appenders configured
 * for a logger's old name, or for one of its old packages, also apply to its current name.
 */
final class FormerLoggers {
  private static final String ROOT = "io.skep.";

  /** The old and the current name of a package or class. */
  record Move(String former, String present) {}

  private FormerLoggers() {}

  /** Applies all renames immediately, and again whenever Logback reloads its configuration. */
  static void installIn(LoggerContext context) {
    List<Move> moves = moves();
    Runnable applyAll = () -> moves.forEach(move -> apply(move, context));
    applyAll.run();
    context.addConfigurationEventListener(
        event -> {
          if (event.getEventType() == EventType.CONFIGURATION_ENDED_SUCCESSFULLY) {
            applyAll.run();
          }
        });
  }

  /** Reads {@code former-loggers.txt}; the comment at the top of that file gives the format. */
  static List<Move> moves() {
    try (InputStream in = FormerLoggers.class.getResourceAsStream("former-loggers.txt")) {
      return new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.startsWith("#"))
          .map(line -> List.of(line.split("[ >:]+")))
          .flatMap(words -> words.stream().skip(2).map(name -> move(words, name)))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Move move(List<String> packages, String name) {
    List<String> names = List.of(name.split("="));
    boolean whole = name.equals("*");
    return new Move(
        ROOT + packages.get(0) + (whole ? "" : "." + names.getFirst()),
        ROOT + packages.get(1) + (whole ? "" : "." + names.getLast()));
  }

  /** Applies one rename. The level set closest to the logger wins; on a tie, the current name's. */
  private static void apply(Move move, LoggerContext context) {
    List<Logger> former = ancestors(move.former(), move.present(), context);
    List<Logger> present = ancestors(move.present(), move.former(), context);
    Logger target = context.getLogger(move.present());
    int steps = stepsToLevel(former);
    if (steps < stepsToLevel(present)) {
      target.setLevel(former.get(steps).getLevel());
    }
    List<Logger> reached = new ArrayList<>();
    for (Logger each : former) {
      reached.add(each);
      if (!each.isAdditive()) {
        target.setAdditive(false);
        break;
      }
    }
    for (Logger each : reached) {
      each.iteratorForAppenders()
          .forEachRemaining(
              appender -> {
                if (!target.isAdditive()
                    || present.stream().noneMatch(it -> it.isAttached(appender))) {
                  target.addAppender(appender);
                }
              });
    }
  }

  /** Returns a logger and its parents, closest first, except those shared with {@code other}. */
  private static List<Logger> ancestors(String name, String other, LoggerContext context) {
    return Stream.iterate(
            name,
            each -> !(other + ".").startsWith(each + "."),
            each -> each.substring(0, each.lastIndexOf('.')))
        .map(context::getLogger)
        .toList();
  }

  private static int stepsToLevel(List<Logger> loggers) {
    int steps = (int) loggers.stream().takeWhile(each -> each.getLevel() == null).count();
    return steps < loggers.size() ? steps : Integer.MAX_VALUE;
  }
}
