package io.skep.agent.network.datapath;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.agent.network.state.Endpoints;
import io.skep.agent.network.state.ToldSwarm;
import io.skep.testbed.EngineTest;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What is written over netlink is what {@code nft} makes of the whole table. */
@EngineTest
final class ElementChangesTest {
  private static Ruleset table(ToldSwarm swarm) {
    return new VirtualIps(new Endpoints(swarm.state()))
        .containerTable(Set.of("back", "front"), List.of());
  }

  private static List<String> words(BareHost in, String commands) throws Exception {
    String listed = in.run("nft -f - <<'END'\n" + commands + "END\nnft list ruleset");
    return Stream.of(listed.split("[,{}\n]")).map(String::strip).sorted().toList();
  }

  @Test
  void tasksAndServicesComeAndGoInBothIpVersions() throws Exception {
    ToldSwarm swarm = new ToldSwarm().service("db", "10.0.1.2").service("web", "10.0.2.2");
    List<Runnable> steps =
        List.of(
            () -> swarm.ready("db.1", 2, "10.0.1.9").ready("web.1", 2, "10.0.2.9"),
            () -> swarm.ready("db.2", 3, "10.0.1.3").ready("web.2", 3, "10.0.2.3"),
            () -> swarm.service("more", "10.0.1.20").ready("more.1", 1, "10.0.1.21"),
            () -> swarm.silent(3),
            () -> swarm.unready("web.1", 2, "10.0.2.9").unready("web.2", 3, "10.0.2.3"));
    try (BareHost changed = new BareHost();
        BareHost whole = new BareHost()) {
      Ruleset before = table(swarm);
      words(changed, before.replaceScript());
      for (Runnable step : steps) {
        step.run();
        Ruleset now = table(swarm);

        assertThat(ElementChanges.between(before, now).orElseThrow().write(changed.pid())).isTrue();

        assertThat(words(changed, "")).isEqualTo(words(whole, now.replaceScript()));
        before = now;
      }
    }
  }

  @Test
  void aTableThatIsGoneIsNoticed() throws Exception {
    ToldSwarm swarm = new ToldSwarm().service("db", "10.0.1.2");
    Ruleset before = table(swarm);
    Ruleset now = table(swarm.ready("db.1", 2, "10.0.1.9"));
    try (BareHost empty = new BareHost()) {
      assertThat(ElementChanges.between(before, now).orElseThrow().write(empty.pid())).isFalse();
    }
  }

  @Test
  void newChainsAreLeftToNft() {
    ToldSwarm swarm = new ToldSwarm().service("db", "10.0.1.2");
    Ruleset before = table(swarm);
    IntStream.rangeClosed(1, 17).forEach(i -> swarm.ready("db." + i, 2, "10.0.1." + (10 + i)));

    assertThat(ElementChanges.between(before, table(swarm))).isEmpty();
  }
}
