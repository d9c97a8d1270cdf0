package io.skep.multijvm.tutorial;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.Lan;
import io.skep.testbed.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Follows the tutorial as its reader does, with the addresses of a {@link Lan}. */
final class Reader {
  static final List<String> HOSTS = List.of("host1", "host2", "host3");

  private static final Pattern TOKEN = Pattern.compile("SWMTKN-\\S+");

  private final Lan lan;
  private final BiFunction<String, String, Ran> shell;
  private String token = "";

  /** The shell takes the name of a host and a script. */
  Reader(Lan lan, BiFunction<String, String, Ran> shell) {
    this.lan = lan;
    this.shell = shell;
  }

  static List<Command> tutorial() throws IOException {
    return Command.allIn(Files.readString(Path.of("docs/tutorial.md")));
  }

  /** Runs the command, and fails unless it succeeds and prints what the page shows. */
  void follow(Command command) {
    for (String host : command.host().equals(Command.ALL) ? HOSTS : List.of(command.host())) {
      System.out.println(host + "$ " + command.script());
      if (command.onlyReads()) {
        await().untilAsserted(() -> run(host, command));
      } else {
        run(host, command);
      }
    }
  }

  private void run(String host, Command command) {
    String script = command.script().replace("SWMTKN-1-...", token);
    for (int i = 0; i < HOSTS.size(); i++) {
      script = script.replace("10.0.0." + (i + 1), lan.address(HOSTS.get(i)));
    }
    Ran ran = shell.apply(host, "exec 2>&1\n" + script);
    if (ran.out().contains("will continue in the background")) {
      // On a busy machine, a join may take longer than the client waits.
      String state = "docker info -f '{{.Swarm.LocalNodeState}}'";
      await().until(() -> shell.apply(host, state).out().strip().equals("active"));
      return;
    }
    String output = ran.orThrow();
    for (int i = 0; i < HOSTS.size(); i++) {
      output = output.replace(lan.address(HOSTS.get(i)), "10.0.0." + (i + 1));
    }
    assertThat(command.agreesWith(output))
        .withFailMessage(
            "%s printed%n%s%nbut the page shows%n%s",
            command.script(), output, String.join("\n", command.shown()))
        .isTrue();
    System.out.print(output);
    Matcher printed = TOKEN.matcher(output);
    if (printed.find()) {
      token = printed.group();
    }
  }
}
