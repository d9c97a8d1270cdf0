package io.skep.model.stack;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Warnings of a deployment plan that have the same message for different keys or services.
 *
 * @param text a single line that summarizes the warnings
 * @param subjects the keys or services; empty if the warning does not start with one
 * @param changesBehaviour false if the services behave the same with and without these keys
 */
public record WarningGroup(String text, List<String> subjects, boolean changesBehaviour) {
  private static final int NAMED = 12;

  /** Captures a warning's subject and message, skipping "VALUE is " before "ignored: ". */
  private static final Pattern PARTS = Pattern.compile("(?s)(\\S+): (?:.*? is (?=ignored: ))?(.*)");

  private static final Pattern OF_SERVICE = Pattern.compile("services\\.(.+)\\.(.+)");

  private record Statement(String words, boolean changesBehaviour) {}

  public WarningGroup {
    subjects = List.copyOf(subjects);
  }

  /** Groups warnings of the form {@code SUBJECT: TEXT}. Groups of harmless warnings come last. */
  public static List<WarningGroup> of(List<String> warnings, Set<String> harmless) {
    Map<Statement, List<String>> same = new LinkedHashMap<>();
    for (String line : warnings) {
      Matcher parts = PARTS.matcher(line);
      Statement said =
          new Statement(parts.matches() ? ": " + parts.group(2) : line, !harmless.contains(line));
      same.computeIfAbsent(said, _ -> new ArrayList<>()).add(line);
    }
    return same.entrySet().stream()
        .map(each -> group(each.getKey(), each.getValue()))
        .sorted(Comparator.comparing(group -> !group.changesBehaviour()))
        .toList();
  }

  private static WarningGroup group(Statement said, List<String> lines) {
    List<String> subjects =
        lines.stream()
            .map(PARTS::matcher)
            .filter(Matcher::matches)
            .map(parts -> parts.group(1))
            .distinct()
            .toList();
    return new WarningGroup(
        subjects.isEmpty() || lines.size() == 1 ? lines.getFirst() : named(subjects) + said.words(),
        subjects,
        said.changesBehaviour());
  }

  /** Writes {@code services.a.expose} and {@code services.b.expose} as "expose of a, b". */
  private static String named(List<String> subjects) {
    Map<String, List<String>> byKey = new LinkedHashMap<>();
    for (String subject : subjects) {
      Matcher path = OF_SERVICE.matcher(subject.replaceAll("\\[\\d+]", ""));
      boolean ofService = path.matches();
      byKey
          .computeIfAbsent(ofService ? path.group(2) + " of " : "", _ -> new ArrayList<>())
          .add(ofService ? path.group(1) : subject);
    }
    return String.join(
        "; ", byKey.entrySet().stream().map(key -> key.getKey() + some(key.getValue())).toList());
  }

  private static String some(List<String> names) {
    List<String> all = names.stream().distinct().toList();
    return String.join(", ", all.subList(0, Math.min(NAMED, all.size())))
        + (all.size() > NAMED ? " and " + (all.size() - NAMED) + " more" : "");
  }
}
