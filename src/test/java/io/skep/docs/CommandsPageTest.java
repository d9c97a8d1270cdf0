package io.skep.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The command reference matches the commands and the environment variables that Skep reads. */
@Tag("integration")
final class CommandsPageTest {
  private static final Path PAGE = Path.of("docs/reference/commands.md");
  private static final String VARIABLE = "\\b(SKEP_[A-Z_]*[A-Z])";

  private final CommandSpec skep = Commands.ofPicocli();

  @Test
  void thePageIsUpToDate() throws IOException {
    GeneratedPage page = new GeneratedPage(PAGE);
    page.check("the list of commands", CommandsPage.overview(skep));
    page.check("ApiClientOptions", CommandsPage.sharedOptions(skep));
    page.check("the help texts", CommandsPage.sections(skep));
    page.check("quickstart.sh", "```text\n" + Commands.quickstartUsage() + "\n```");
  }

  @Test
  void everyCommandAndArgumentHasADescription() {
    List<String> undescribed = new ArrayList<>();
    for (CommandSpec command : Commands.tree(skep).toList()) {
      if (String.join("", command.usageMessage().description()).isBlank()) {
        undescribed.add(command.qualifiedName());
      }
      for (ArgSpec argument : command.args()) {
        if (String.join("", argument.description()).isBlank()) {
          String name =
              argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel();
          undescribed.add(command.qualifiedName() + " " + name);
        }
      }
    }
    assertThat(undescribed).as("without a description").isEmpty();
  }

  @Test
  void everyCommandHasHelp() {
    assertThat(Commands.tree(skep).filter(command -> command.findOption("--help") == null))
        .map(CommandSpec::qualifiedName)
        .isEmpty();
  }

  @Test
  void everyCommandOfTheLauncherHasASection() {
    assertThat(Sources.find("(?m)^### skep (\\S+)$", List.of(PAGE)))
        .containsAll(Commands.OF_LAUNCHER);
  }

  @Test
  void everyVariableOfTheProductIsListed() {
    List<Path> product =
        Sources.files(
            "src/main",
            "deploy/skep.service",
            "deploy/skep-backup.service",
            "deploy/package/default");
    assertThat(Sources.find(VARIABLE, List.of(PAGE)))
        .as("the environment variables in %s", PAGE)
        .containsAll(Sources.find(VARIABLE, product));
  }

  /** Some matter only in a checkout, so they may be on the page about that. */
  @Test
  void everyVariableOfTheLauncherIsOnSomePage() {
    assertThat(Sources.find(VARIABLE, Sources.files("README.md", "CONTRIBUTING.md", "docs")))
        .as("the environment variables in the manual")
        .containsAll(Sources.find(VARIABLE, Sources.files("skep", "deploy/launcher")));
  }

  @Test
  void everyListedVariableIsRead() {
    String anyVariable = "\\b([A-Z]+(?:_[A-Z]+)+)\\b";
    assertThat(Sources.find(anyVariable, List.of(PAGE)))
        .as("the environment variables in %s", PAGE)
        .isNotEmpty()
        .isSubsetOf(Sources.find(anyVariable, Sources.files("src/main", "skep", "deploy")));
  }
}
