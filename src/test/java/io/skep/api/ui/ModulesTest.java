package io.skep.api.ui;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The imports among the dashboard's scripts. */
final class ModulesTest {
  private static final Path ROOT = Path.of("src/main/resources/io/skep/api/ui");
  private static final Pattern IMPORT =
      Pattern.compile("(?m)^(?:import|export) [^;=]*\"(\\.[^\"]+)\";");

  @Test
  void thePageUsesEveryScriptAndNoImportsFormACycle() throws IOException {
    Set<Path> reached = new HashSet<>();
    visit(ROOT.resolve("app.js"), new ArrayList<>(), reached);
    try (Stream<Path> files = Files.walk(ROOT)) {
      assertThat(files.filter(file -> file.toString().endsWith(".js"))).hasSameElementsAs(reached);
    }
  }

  private static void visit(Path script, List<Path> importers, Set<Path> reached)
      throws IOException {
    assertThat(importers).as("a cycle of imports").doesNotContain(script);
    if (script.startsWith(ROOT.resolve("lib")) || !reached.add(script)) {
      return;
    }
    importers.add(script);
    for (Matcher found = IMPORT.matcher(Files.readString(script)); found.find(); ) {
      visit(script.resolveSibling(found.group(1)).normalize(), importers, reached);
    }
    importers.removeLast();
  }
}
