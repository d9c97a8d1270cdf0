package io.skep.multijvm.tutorial;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.Lan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Follows the tutorial as its reader does, with the addresses of a {@link Lan}. */
final class Reader {
  static final List<String> HOSTS = List.of("host1", "host2", "host3");

  private final Lan lan;
  private final Laptop laptop;
  private final boolean clones;

  /** What the commands so far have changed in the reader's shell. */
  private String shellState = "";

  /** With {@code clones}, the reader builds a clone of this checkout, and else uses its build. */
  Reader(Lan lan, Laptop laptop, boolean clones) {
    this.lan = lan;
    this.laptop = laptop;
    this.clones = clones;
  }

  static List<Command> tutorial() throws IOException {
    return Command.allIn(Files.readString(Path.of("docs/tutorial.md")));
  }

  /** Runs the command, and fails unless it succeeds and prints what the page shows. */
  void follow(Command command) {
    System.out.println(command.host() + "$ " + command.script());
    long start = System.nanoTime();
    if (command.script().startsWith("git clone")) {
      cloneRepository(command.script());
    } else if (command.onlyReads()) {
      await().untilAsserted(() -> run(command));
    } else {
      run(command);
    }
    System.out.println("took " + Duration.ofNanos(System.nanoTime() - start).toSeconds() + " s");
  }

  private void cloneRepository(String script) {
    if (clones) {
      laptop
          .run("cd; " + script.replace("REPOSITORY", Path.of("").toAbsolutePath().toString()))
          .orThrow();
      shellState = "cd; unset SKEP_NO_BUILD; " + script.substring(script.indexOf("PATH=")) + "\n";
    }
  }

  private void run(Command command) {
    String script = command.script();
    for (int i = 0; i < HOSTS.size(); i++) {
      script = script.replace("10.0.0." + (i + 1), lan.address(HOSTS.get(i)));
    }
    String output =
        laptop
            .run("exec 2>&1\n" + shellState + script)
            .orThrow()
            .replaceAll("Pebble Intermediate CA \\w+", "Let's Encrypt");
    if (script.startsWith("export ")) {
      shellState += script.substring(0, script.indexOf(';')) + "\n";
    }
    for (int i = 0; i < HOSTS.size(); i++) {
      output = output.replace(lan.address(HOSTS.get(i)), "10.0.0." + (i + 1));
    }
    assertThat(command.agreesWith(output))
        .withFailMessage(
            "%s printed%n%s%nbut the page shows%n%s",
            command.script(), output, String.join("\n", command.shown()))
        .isTrue();
    System.out.print(output);
  }
}
