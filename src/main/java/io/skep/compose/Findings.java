package io.skep.compose;

import io.skep.model.display.PlainText;
import io.skep.model.stack.StackInterpretation;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Collects the warnings and errors found while converting one Compose file, by YAML key path. */
final class Findings {
  private static final int MAX_LINES = 500;

  private final Set<String> warnings = new LinkedHashSet<>();
  private final Set<String> harmless = new LinkedHashSet<>();
  private final Map<String, String> errors = new LinkedHashMap<>();

  void warn(String path, String text) {
    warnings.add(path + ": " + text);
  }

  /** Adds a harmless warning, about something that does not change a service's behaviour. */
  void warnHarmless(String path, String text) {
    harmless.add(path + ": " + text);
  }

  /** Adds an error. Only the first for a key counts, because later ones follow from it. */
  void refuse(String path, String text) {
    errors.putIfAbsent(path, path + ": " + text);
  }

  List<String> warnings() {
    return Stream.concat(lines(warnings).stream(), lines(harmless).stream()).toList();
  }

  boolean hasErrorBelow(String path) {
    return errors.keySet().stream().anyMatch(each -> each.startsWith(path + "."));
  }

  Set<String> harmlessWarnings() {
    return Set.copyOf(lines(harmless));
  }

  /** Throws all errors, if any, and whether the file was read as a Compose or a stack file. */
  void throwIfRefused(@Nullable StackInterpretation interpretation) {
    if (!errors.isEmpty()) {
      throw new ComposeRefused(lines(errors.values()), interpretation);
    }
  }

  private static List<String> lines(Collection<String> all) {
    Stream<String> rest =
        all.size() > MAX_LINES
            ? Stream.of("and " + (all.size() - MAX_LINES) + " more")
            : Stream.empty();
    return Stream.concat(all.stream().limit(MAX_LINES).map(PlainText::line), rest).toList();
  }
}
