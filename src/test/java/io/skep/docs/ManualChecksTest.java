package io.skep.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The checks of {@link ManualTest} find faults, and accept what only looks like one. */
@Tag("integration")
final class ManualChecksTest {
  @TempDir Path directory;

  @Test
  void brokenLinksAreFound() throws IOException {
    Page page =
        page(
            """
            # The `skep` command, twice
            # The `skep` command, twice
            [a](page.md#the-skep-command-twice) [b](#the-skep-command-twice-1) `[c](code.md)`
            [d](https://example.org/x.md) [`e`](gone.md)
            [wrapped
            text](#comment)
            ```sh
            # comment
            ```
            """);
    assertThat(brief(Links.faults(page)))
        .containsExactly(
            "4: the link gone.md leads to no file", "6: the link #comment leads to no heading");
  }

  @Test
  void unknownCommandsAndOptionsAreFound() throws IOException {
    Page page =
        page(
            """
            Run `skep lgo`, `skep token
            list`, `skep chaos` or `./skep nonsense`.
            ```sh
            sudo SKEP_HOST=/a skep log --since '1 day ago' \\
              --folow
            docker swarm join --token "$(skep token create --use 2)"
            ```
            ```console
            node1$ skep plan update web --replica=3
            ```
            """);
    assertThat(brief(new CommandLines().faults(page)))
        .containsExactly(
            "1: skep has no command lgo",
            "1: skep token has no command list",
            "2: skep chaos needs a checkout; write ./skep chaos",
            "2: skep has no command nonsense",
            "4: skep log has no option --folow",
            "6: skep token create has no option --use",
            "9: skep plan update has no option --replica");
  }

  @Test
  void otherUsesOfTheWordSkepAreNoCommands() throws IOException {
    Page page =
        page(
            """
            `skep`, `skep COMMAND --any`, `skep help log`, `./skep chaos --any`, `skep explain web`,
            `skep rebalance [--plan] [SERVICE...]`, `skep quickstart --yes`, `skep --version`.
            ```sh
            usermod -aG skep alice && journalctl -u skep --since today # skep does this
            skep at '10 minutes ago' docker service ps --no-trunc web
            skep log --json | jq --raw-output .
            ```
            ```console
            $ docker context ls
            skep      the swarm
            ```
            """);
    assertThat(new CommandLines().faults(page)).isEmpty();
  }

  @Test
  void unknownNamesAreFound() throws IOException {
    Page page =
        page(
            """
            `skep.retention.age`, skep.retention. `skep.nodes.*` skep.sock /etc/skep/skep.conf
            `io.skep.autoscale.*` `io.skep.cron=@daily` `io.skep.cli.Main` io.skep.node-joined.v1
            `skep_tasks{state}` skep_request_duration_seconds_bucket `skep.skep_log` `skep_replay_*`
            skep.example.org `-Dskep.any=1` keyspace = "skep_second"
            `skep.retension.age` `io.skep.cron.zone` `skep_task`
            ```hocon
            skep.tls {
              port = 1
            }
            ```
            """);
    assertThat(brief(new Names().faults(page)))
        .containsExactly(
            "5: there is no setting skep.retension.age",
            "8: there is no setting skep.tls.port",
            "5: there is no label io.skep.cron.zone",
            "5: there is no metric skep_task");
  }

  @Test
  void onlyCodeBlocksMayHaveLongLines() throws IOException {
    String line = "x".repeat(201);
    Page page = page("```text\n" + line + "\n```\n" + line.substring(1) + "\n" + line);
    assertThat(brief(ManualTest.longLines(page)))
        .containsExactly("5: 201 characters (at most 200)");
  }

  private Page page(String text) throws IOException {
    return Page.read(Files.writeString(directory.resolve("page.md"), text));
  }

  private List<String> brief(List<String> faults) {
    String file = directory.resolve("page.md") + ":";
    return faults.stream().map(fault -> fault.replace(file, "")).toList();
  }
}
