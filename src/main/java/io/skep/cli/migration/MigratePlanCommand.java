package io.skep.cli.migration;

import io.skep.cli.client.CommandFailed;
import io.skep.migration.Stage;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code skep migrate plan}: saves the Docker Swarm to a file, and prints the migration plan. */
@Command(
    name = "plan",
    description =
        "On a manager of Docker Swarm: show the plan, and save the swarm in an encrypted file.")
final class MigratePlanCommand implements Callable<Integer> {
  @Mixin private final MigrationOptions options = new MigrationOptions();
  @Mixin private final SwarmCapture capture = new SwarmCapture();
  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      arity = "0..1",
      paramLabel = "FILE",
      description = "the file to write (default: ${DEFAULT-VALUE})")
  Path path = Path.of("docker-swarm.age");

  @Override
  public Integer call() {
    return options.run(spec, this::plan);
  }

  private void plan(MigratingHost host) throws IOException {
    Optional<HostRecord> previousRecord = host.files().read(); // this host's progress
    if (previousRecord.filter(it -> it.stage() != Stage.PLANNED).isPresent()) {
      throw new CommandFailed(
          "a migration is under way on this host; go on with it, or run 'skep migrate back'");
    }
    SavedSwarmFile file =
        new SavedSwarmFile(path.toAbsolutePath().normalize(), host.files().keyFile());
    if (file.exists()) {
      // Throws unless the file is an earlier plan, so that no other file is overwritten.
      file.read();
    }
    Optional<SavedSwarm> previousSwarm =
        previousRecord
            .filter(HostRecord::holdsPlan)
            .map(host::savedSwarmFile)
            .filter(SavedSwarmFile::exists)
            .map(SavedSwarmFile::read);
    SavedSwarm saved = capture.read(host, previousSwarm); // reuses its secrets and join tokens
    file.write(saved);
    host.files()
        .write(new HostRecord(Stage.PLANNED, file.file().toString(), host.dockerSwarm().info()));
    PlanReport report = PlanReport.of(saved, host);
    report.json().put("file", file.file().toString()).put("key", file.key().toString());
    options.api.print(spec, report.json(), out -> print(report, file, out));
    report.failIfRefused(); // fails if the plan found something that blocks the migration
  }

  private static void print(PlanReport report, SavedSwarmFile file, PrintWriter out) {
    report.print(out);
    out.println();
    out.printf("Saved in %s. Its key is %s.%n", file.file(), file.key());
    if (!report.isRefused()) {
      out.println("To move, install Skep on each host and run its command there, in any order.");
      out.println("The services run on until all hosts are ready.");
      report.printCommands(out);
    }
  }
}
