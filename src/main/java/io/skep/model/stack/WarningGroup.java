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
 * Warnings of a deployment plan with the same message, summarized in one line of {@code text}.
 *
 * @param subjects the keys or services concerned; empty if the warning does not start with one
 * @param changesBehaviour false if the services behave the same with and without these keys
 */
public record WarningGroup(String text, List<String> subjects, boolean changesBehaviour) {
  private static final int MAX_LISTED_NAMES = 12;

  /** Captures a warning's subject and message, skipping "VALUE is " before "ignored: ". */
  private static final Pattern WARNING =
      Pattern.compile("(?s)(\\S+): (?:.*? is (?=ignored: ))?(.*)");

  private static final Pattern SERVICE_KEY = Pattern.compile("services\\.(.+)\\.(.+)");

  private record GroupKey(String message, boolean changesBehaviour) {}

  public WarningGroup {
    subjects = List.copyOf(subjects);
  }

  /** Groups warnings of the form {@code SUBJECT: TEXT}. Groups of harmless warnings come last. */
  public static List<WarningGroup> of(List<String> warnings, Set<String> harmless) {
    Map<GroupKey, List<String>> linesByKey = new LinkedHashMap<>();
    for (String line : warnings) {
      Matcher parts = WARNING.matcher(line);
      GroupKey groupKey =
          new GroupKey(parts.matches() ? ": " + parts.group(2) : line, !harmless.contains(line));
      linesByKey.computeIfAbsent(groupKey, _ -> new ArrayList<>()).add(line);
    }
    return linesByKey.entrySet().stream()
        .map(each -> group(each.getKey(), each.getValue()))
        .sorted(Comparator.comparing(group -> !group.changesBehaviour()))
        .toList();
  }

  private static WarningGroup group(GroupKey groupKey, List<String> lines) {
    List<String> subjects =
        lines.stream()
            .map(WARNING::matcher)
            .filter(Matcher::matches)
            .map(parts -> parts.group(1))
            .distinct()
            .toList();
    return new WarningGroup(
        subjects.isEmpty() || lines.size() == 1
            ? lines.getFirst()
            : formatSubjects(subjects) + groupKey.message(),
        subjects,
        groupKey.changesBehaviour());
  }

  /** Writes {@code services.a.expose} and {@code services.b.expose} as "expose of a, b". */
  private static String formatSubjects(List<String> subjects) {
    Map<String, List<String>> byKey = new LinkedHashMap<>();
    for (String subject : subjects) {
      Matcher path = SERVICE_KEY.matcher(subject.replaceAll("\\[\\d+]", ""));
      boolean isServiceKey = path.matches();
      byKey
          .computeIfAbsent(isServiceKey ? path.group(2) + " of " : "", _ -> new ArrayList<>())
          .add(isServiceKey ? path.group(1) : subject);
    }
    return String.join(
        "; ",
        byKey.entrySet().stream().map(key -> key.getKey() + abbreviate(key.getValue())).toList());
  }

  private static String abbreviate(List<String> names) {
    List<String> all = names.stream().distinct().toList();
    return String.join(", ", all.subList(0, Math.min(MAX_LISTED_NAMES, all.size())))
        + (all.size() > MAX_LISTED_NAMES
            ? " and " + (all.size() - MAX_LISTED_NAMES) + " more"
            : "");
  }
}
