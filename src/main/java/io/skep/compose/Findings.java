package io.skep.compose;

import io.skep.model.display.PlainText;
import io.skep.model.stack.StackReading;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Collects the warnings and errors (problems) found while converting one Compose file. */
final class Findings {
  private static final int MOST = 500;

  private final Set<String> warnings = new LinkedHashSet<>();
  private final Set<String> notes = new LinkedHashSet<>();
  private final Map<String, String> problems = new LinkedHashMap<>();

  void warn(String path, String text) {
    warnings.add(path + ": " + text);
  }

  /** Adds a harmless warning, about something that does not change a service's behaviour. */
  void note(String path, String text) {
    notes.add(path + ": " + text);
  }

  /** Adds an error. Only the first for a key counts, because later ones follow from it. */
  void refuse(String path, String text) {
    problems.putIfAbsent(path, path + ": " + text);
  }

  /** Returns all warnings, the harmless ones last. */
  List<String> warnings() {
    return Stream.concat(lines(warnings).stream(), lines(notes).stream()).toList();
  }

  /** Whether any key below this path has an error. */
  boolean refusesBelow(String path) {
    return problems.keySet().stream().anyMatch(each -> each.startsWith(path + "."));
  }

  Set<String> harmless() {
    return Set.copyOf(lines(notes));
  }

  void throwIfRefused(@Nullable StackReading reading) {
    if (!problems.isEmpty()) {
      throw new ComposeRefused(lines(problems.values()), reading);
    }
  }

  private static List<String> lines(Collection<String> all) {
    Stream<String> rest =
        all.size() > MOST ? Stream.of("and " + (all.size() - MOST) + " more") : Stream.empty();
    return Stream.concat(all.stream().limit(MOST).map(PlainText::line), rest).toList();
  }
}
