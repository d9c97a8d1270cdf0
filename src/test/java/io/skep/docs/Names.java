package io.skep.docs;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Checks that the settings, labels and metrics that a page names exist. */
final class Names {
  private static final Pattern SETTING = Pattern.compile("(?<![\\w./@-])(skep\\.[a-z][\\w.*-]*)");
  private static final Pattern LABEL = Pattern.compile("(?<![\\w-])(io\\.skep\\.[a-z][\\w.*-]*)");
  private static final Pattern METRIC = Pattern.compile("(?<![\\w./-])(skep_[a-z][\\w*]*)");

  /** Files and hosts whose names look like settings. */
  private static final Pattern FILE_OR_HOST =
      Pattern.compile(
          "skep\\.(sock|socket|conf|service|jar|pid|log|sh|json|ya?ml|deb|tar\\.gz|zip|age|pem|key|env)"
              + "|.*\\.(example|com|org|net|internal|local|test)");

  private static final Pattern EVENT_TYPE = Pattern.compile(".*\\.v(\\d+|N|\\*)");

  private static final List<String> JAVA =
      List.of("src/main/java", "src/test/java", "multi-jvm-tests/java");

  private final Set<String> settings = new TreeSet<>();
  private final Set<String> labels = Labels.inSource();

  /** Metrics, and the tables of Cassandra and nftables, whose names have the same form. */
  private final Set<String> metrics = Sources.find("\\b(skep_\\w+)", Sources.files("src/main"));

  Names() {
    Setting.all().forEach(setting -> settings.add(setting.key()));
    Config wiring = ConfigFactory.parseResources("skep-plugins.conf").withOnlyPath("skep");
    wiring.entrySet().forEach(key -> settings.add(key.getKey()));
    wiring.getObject("skep").keySet().forEach(plugin -> settings.add("skep." + plugin));
    // System properties and Cassandra's tables have the form of settings.
    settings.addAll(
        Sources.find(
            "(?:-D|<|EXISTS |(?:getProperty|Integer.getInteger|Long.getLong|Boolean.getBoolean)"
                + "\\(\")(skep\\.[\\w.-]+)",
            Sources.files("src", "multi-jvm-tests", "deploy", "skep", "pom.xml")));
  }

  List<String> faults(Page page) {
    List<String> faults = new ArrayList<>();
    List<Page.Piece> keys = new ArrayList<>(Page.find(SETTING, page.text()));
    page.blocks().stream()
        .filter(block -> block.language().equals("hocon"))
        .forEach(block -> keys.addAll(nestedKeys(block)));
    faults.addAll(unknown(page, "setting", keys, this::isSetting));
    faults.addAll(unknown(page, "label", Page.find(LABEL, page.text()), this::isLabel));
    // An example may give a keyspace any name.
    String withoutKeyspaces = page.text().replaceAll("(?i)keyspace[ =`\"]+skep_\\w+", "");
    faults.addAll(unknown(page, "metric", Page.find(METRIC, withoutKeyspaces), this::isMetric));
    return faults;
  }

  private static List<String> unknown(
      Page page, String kind, List<Page.Piece> names, Predicate<String> exists) {
    return names.stream()
        .map(name -> new Page.Piece(name.line(), name.text().replaceFirst("(\\.|\\*\\*)+$", "")))
        .filter(name -> !exists.test(name.text()))
        .map(name -> page.fault(name.line(), "there is no " + kind + " " + name.text()))
        .distinct()
        .toList();
  }

  private static List<Page.Piece> nestedKeys(Page.Block block) {
    try {
      return ConfigFactory.parseString(String.join("\n", block.lines())).entrySet().stream()
          .filter(entry -> entry.getKey().startsWith("skep."))
          .sorted(Map.Entry.comparingByKey())
          .map(
              entry ->
                  new Page.Piece(
                      block.line() + entry.getValue().origin().lineNumber() - 1, entry.getKey()))
          .toList();
    } catch (ConfigException excerpt) {
      return List.of(); // A block with placeholders need not parse.
    }
  }

  private boolean isSetting(String name) {
    return FILE_OR_HOST.matcher(name).matches() || isAmong(settings, name);
  }

  private boolean isLabel(String name) {
    String javaPackage = name.replaceFirst("\\.[A-Z*].*", "").replace('.', '/');
    return isAmong(labels, name.replaceFirst("(?<=\\.publish\\.address)\\.[0-9-]+$", ""))
        || EVENT_TYPE.matcher(name).matches()
        || JAVA.stream().anyMatch(root -> Files.isDirectory(Path.of(root, javaPackage)));
  }

  private boolean isMetric(String name) {
    return Stream.of(name, name.replaceFirst("_(bucket|count|sum)$", ""))
        .anyMatch(each -> isAmong(metrics, each));
  }

  /** A name may also stand for a group, or end with a wildcard or a placeholder in capitals. */
  private static boolean isAmong(Set<String> known, String name) {
    String start = name.replaceFirst("(\\*|(?<=[._-])[A-Z]).*", "");
    String prefix = start.equals(name) && !name.endsWith("_") ? name + "." : start;
    return known.contains(name) || known.stream().anyMatch(each -> each.startsWith(prefix));
  }
}
