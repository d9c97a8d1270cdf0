package io.skep.multijvm.tutorial;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.ComposeTools;
import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import io.skep.testbed.Lan;
import io.skep.testbed.Ran;
import io.skep.testbed.SkepDaemon;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The tutorial, after its installation step. {@link TryTutorial} includes that step. */
@EngineTest
final class TutorialTest {
  private final Map<String, EngineHost> hosts = new ConcurrentHashMap<>();
  private final Map<String, SkepDaemon> daemons = new ConcurrentHashMap<>();

  @AfterEach
  void powerOff() {
    daemons.values().forEach(SkepDaemon::kill9);
    hosts.values().parallelStream().forEach(EngineHost::close);
  }

  @Test
  @Tag("exhaustive")
  void eachCommandPrintsWhatThePageShows() throws IOException {
    List<Command> commands =
        Reader.tutorial().stream()
            .filter(command -> !command.section().equals(Reader.INSTALLATION))
            .toList();
    assertThat(commands).map(Command::script).contains("skep why shop_web", "docker stack rm shop");

    try (Lan lan = Lan.start()) {
      Reader.HOSTS.parallelStream()
          .forEach(
              name -> {
                EngineHost host = EngineHost.start(name, lan, "", 0);
                hosts.put(name, host);
                daemons.put(name, SkepDaemon.start(host));
              });
      commands.forEach(new Reader(lan, this::run)::follow);
    }
  }

  @Test
  void outputMayDifferFromThePageOnlyInIdsAndTimes() {
    Command shown =
        Command.allIn("```console\nhost1$ skep why web\n09:00:00 web.1 (abcdef1) failed\nend\n```")
            .getFirst();

    assertThat(shown.agreesWith("a warning\n10:11:12  web.2 (1fedcba)  failed\nend")).isTrue();
    assertThat(shown.agreesWith("09:00:00 web.1 (abcdef1) running\nend")).isFalse();
    assertThat(shown.agreesWith("end\n09:00:00 web.1 (abcdef1) failed")).isFalse();
  }

  private Ran run(String name, String script) {
    if (script.contains("systemctl kill")) { // These hosts have no systemd.
      daemons.get(name).kill9();
      daemons.get(name).restart();
      return new Ran(List.of(script), 0, "", "");
    }
    EngineHost host = Objects.requireNonNull(hosts.get(name), name);
    ProcessBuilder shell = host.inside(List.of("sh", "-ec", "cd " + host.folder() + "\n" + script));
    Map<String, String> variables = shell.environment();
    variables.put("DOCKER_HOST", Objects.requireNonNull(daemons.get(name)).uri().toString());
    variables.put("DOCKER_CONFIG", "/nonexistent");
    variables.put("SKEP_NO_BUILD", "1");
    variables.put("PATH", Path.of("").toAbsolutePath() + ":" + ComposeTools.path());
    return Ran.of(Reader.LIMIT, shell);
  }
}
