package io.skep.daemon;

import io.skep.daemon.settings.Finding;
import io.skep.daemon.settings.Settings;
import io.skep.model.json.PlainJson;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command {@code skep config}. */
@Command(
    name = "config",
    mixinStandardHelpOptions = true,
    description = "Work with the daemon's settings.",
    subcommands = ConfigCommand.Check.class,
    synopsisSubcommandLabel = "COMMAND")
final class ConfigCommand {
  @Command(
      name = "check",
      mixinStandardHelpOptions = true,
      description =
          "Check a configuration file, and show the settings that differ from the defaults.")
  static final class Check implements Callable<Integer> {
    @Parameters(
        paramLabel = "FILE",
        arity = "0..1",
        description = "the configuration file (default: ${DEFAULT-VALUE})")
    private Path file = Path.of("/etc/skep/skep.conf");

    @Option(names = "--json", description = "print JSON")
    private boolean json;

    @Spec private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() throws IOException {
      Settings settings = Settings.load(file).validated();
      PrintWriter err = spec.commandLine().getErr();
      for (Finding finding : settings.findings()) {
        err.println((finding.isError() ? "skep: " : "skep: warning: ") + finding.text());
      }
      err.flush();
      if (settings.findings().stream().anyMatch(Finding::isError)) {
        return 1;
      }
      Map<String, String> changed = settings.nonDefaults();
      PrintWriter out = spec.commandLine().getOut();
      if (json) {
        out.println(PlainJson.MAPPER.writeValueAsString(changed));
      } else {
        out.println(file + " is valid.");
        changed.forEach((key, value) -> out.println(key + " = " + value));
      }
      out.flush();
      return 0;
    }
  }
}
