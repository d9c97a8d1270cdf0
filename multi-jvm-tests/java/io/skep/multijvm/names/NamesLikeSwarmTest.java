package io.skep.multijvm.names;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import io.skep.testbed.SkepDaemon;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Asks Docker Swarm and Skep the same questions about the same containers. All answers are left in
 * {@code target/names-*.txt}.
 */
@EngineTest
@Tag("exhaustive")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
final class NamesLikeSwarmTest {
  /** The questions to which only Skep may have an answer. */
  private static final List<String> ONLY_SKEP =
      List.of(
          // Services without a ready task.
          ".* (tasks\\.)?(idle|idle-rr|ended|sick|moved)(\\.back)?",
          // Tasks that are not healthy yet.
          ".*(starting|joining).*",
          // Swarm minds the case of a network's name, and of no other.
          ".*\\.BACK",
          ".* PTR vip:.*",
          // Swarm 20.10 knows a container whose name the engine chose by its id only.
          ".* unnamed(\\.back)?");

  @Test
  void skepAnswersAsSwarmDoesAlsoWithoutItsDaemons() throws IOException {
    Map<String, String> swarm =
        TwoHosts.ask(
            hosts ->
                settled("swarm", survey(hosts, hosts.stream().map(EngineHost::docker).toList())));
    Map<String, String> skep = TwoHosts.ask(NamesLikeSwarmTest::ofSkep);
    assertThat(swarm).containsEntry("client.h1 UDP A db", "db.1@back db.2@back vip:db@back");
    assertThat(swarm.keySet())
        .filteredOn(asked -> !isAlike(asked, swarm.get(asked), skep.get(asked)))
        .map(
            asked -> asked + ": " + swarm.get(asked) + " in Swarm, " + skep.get(asked) + " in Skep")
        .isEmpty();
    assertThat(skep.keySet())
        .as("questions whose answer depends on the node")
        .filteredOn(asked -> !asked.matches("dots.* (broker1|id:far\\.1)"))
        .filteredOn(
            asked -> !skep.get(asked).equals(skep.get(asked.replaceFirst("^(\\S+)0 ", "$11 "))))
        .isEmpty();
  }

  private static boolean isAlike(String question, String swarm, String skep) {
    // With ndots the engine says that any name without a dot has no address. Skep asks outside for
    // those of the gateway network.
    boolean unknown =
        question.startsWith("dots") && swarm.equals("NOERROR") && skep.equals("NXDOMAIN");
    return swarm.replace("id:unnamed", "unnamed").equals(skep)
        || (unknown && question.matches(".* (broker1|id:far\\.1)"))
        || (swarm.matches("NXDOMAIN|NOERROR") && ONLY_SKEP.stream().anyMatch(question::matches));
  }

  private static Map<String, String> ofSkep(List<EngineHost> hosts) throws IOException {
    List<SkepDaemon> daemons = hosts.stream().map(host -> SkepDaemon.start(host)).toList();
    NameSurvey survey = survey(hosts, daemons.stream().map(SkepDaemon::docker).toList());
    Map<String, String> answers = settled("skep", survey);
    daemons.forEach(SkepDaemon::kill9);
    assertThat(settled("stand-in", survey)).isEqualTo(answers);
    daemons.forEach(SkepDaemon::restart);
    assertThat(settled("restarted", survey)).isEqualTo(answers);
    return answers;
  }

  private static NameSurvey survey(List<EngineHost> hosts, List<DockerCli> nodes)
      throws IOException {
    TwoHosts.formSwarm(hosts, nodes);
    new NamedContainers(nodes).deploy();
    return new NameSurvey(nodes.getFirst(), hosts);
  }

  private static Map<String, String> settled(String name, NameSurvey survey) throws IOException {
    return TwoHosts.settled("names-" + name, survey::answers);
  }
}
