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
  private static final String ROOT_PACKAGE = "io.skep.";

  record Rename(String former, String current) {}

  private FormerLoggers() {}

  /** Applies all renames immediately, and again whenever Logback reloads its configuration. */
  static void installIn(LoggerContext context) {
    List<Rename> renames = renames();
    Runnable applyAll = () -> renames.forEach(rename -> apply(rename, context));
    applyAll.run();
    context.addConfigurationEventListener(
        event -> {
          if (event.getEventType() == EventType.CONFIGURATION_ENDED_SUCCESSFULLY) {
            applyAll.run();
          }
        });
  }

  /** Reads {@code former-loggers.txt}, with lines like {@code old.pkg > new.pkg: * Cls Old=New}. */
  static List<Rename> renames() {
    try (InputStream in = FormerLoggers.class.getResourceAsStream("former-loggers.txt")) {
      return new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.startsWith("#"))
          .map(line -> List.of(line.split("[ >:]+")))
          .flatMap(fields -> fields.stream().skip(2).map(name -> parseRename(fields, name)))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Rename parseRename(List<String> fields, String name) {
    List<String> names = List.of(name.split("="));
    boolean isPackage = name.equals("*");
    return new Rename(
        ROOT_PACKAGE + fields.get(0) + (isPackage ? "" : "." + names.getFirst()),
        ROOT_PACKAGE + fields.get(1) + (isPackage ? "" : "." + names.getLast()));
  }

  /** Applies one rename. The nearer ancestor's level wins; on a tie, that of the current name. */
  private static void apply(Rename rename, LoggerContext context) {
    List<Logger> former = ancestors(rename.former(), rename.current(), context);
    List<Logger> current = ancestors(rename.current(), rename.former(), context);
    Logger target = context.getLogger(rename.current());
    int distance = distanceToLevel(former);
    if (distance < distanceToLevel(current)) {
      target.setLevel(former.get(distance).getLevel());
    }
    List<Logger> appenderSources = new ArrayList<>();
    for (Logger each : former) {
      appenderSources.add(each);
      if (!each.isAdditive()) {
        target.setAdditive(false);
        break;
      }
    }
    for (Logger each : appenderSources) {
      each.iteratorForAppenders()
          .forEachRemaining(
              appender -> {
                if (!target.isAdditive()
                    || current.stream().noneMatch(it -> it.isAttached(appender))) {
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

  private static int distanceToLevel(List<Logger> loggers) {
    int distance = (int) loggers.stream().takeWhile(each -> each.getLevel() == null).count();
    return distance < loggers.size() ? distance : Integer.MAX_VALUE;
  }
}
