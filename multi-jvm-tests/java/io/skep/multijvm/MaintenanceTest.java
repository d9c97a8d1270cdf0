package io.skep.multijvm;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.EngineTest;
import io.skep.testbed.Ran;
import io.skep.testbed.RealTimeouts;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What an operator of a swarm does on an ordinary day, and what must not come of it. */
@EngineTest
@Tag("multihost")
@Tag("exhaustive")
@RealTimeouts
final class MaintenanceTest {
  private static final long SEED = Long.getLong("skep.seed", 11L);
  private static final int STEPS = 3;

  private static final String NOT_REACHED =
      "could not connect to prospective new cluster member using its advertised";

  /** On a busy machine, a join may take longer than the client waits. */
  private static final String IN_BACKGROUND = "will continue in the background";

  private static Swarm swarm;

  private static final String LARGE = "eHh4".repeat(100_000);

  @BeforeAll
  static void threeManagersAndAWorker() {
    swarm = Swarm.start(Member.Kind.SKEP, 3, 1);
  }

  @AfterAll
  static void end() {
    swarm.close();
  }

  /** {@code skep chaos-maintenance} plays many. */
  @Test
  void aRandomSequenceEndsWithEveryHostInTheRoleThatTheSwarmShows() {
    Maintenance.Outcome outcome = Maintenance.play(swarm, SEED, STEPS);
    assertThat(outcome.end()).as(outcome.toString()).isEqualTo(Maintenance.End.WELL);
  }

  /** A healthy host that joined after it waited two minutes, and under writes for good. */
  @Test
  void aManagerThatCannotBeReachedIsRefusedAndHoldsUpNoOther() throws IOException {
    Member shut = swarm.boot("x1");
    Member open = swarm.boot("x2");
    try {
      shut.shell(
              "nft add table inet wall; nft 'add chain inet wall in { type filter hook input"
                  + " priority 0; }'; nft add rule inet wall in tcp dport 2378 drop")
          .orThrow();
      Ran refused = join(shut);
      assertThat(refused.exit()).isNotZero();
      if (refused.err().contains(IN_BACKGROUND)) {
        // The host leaves again only if the refusal comes soon. Otherwise it shows the reason.
        await("the refusal of x1")
            .until(
                () -> Upkeep.Standing.of(shut),
                now -> now.state().equals("inactive") || now.error().contains(NOT_REACHED));
      } else {
        assertThat(refused.err()).contains(NOT_REACHED);
        assertThat(Upkeep.Standing.of(shut).state()).isEqualTo("inactive");
      }
      Ran joined = join(open);
      if (!joined.err().contains(IN_BACKGROUND)) {
        joined.orThrow();
      }
      await("x2 to manage").until(() -> isWell("x2"));
    } finally {
      Upkeep upkeep = new Upkeep(swarm, new java.util.SplittableRandom(SEED));
      if (Upkeep.Standing.of(open).isIn()) {
        upkeep.leave(open);
      }
      for (Node node : swarm.nodes(upkeep.manager())) {
        if (node.host().equals("x1")) {
          var _ = Upkeep.run(upkeep.manager(), "node", "demote", node.id());
          upkeep.remove(node.id());
        }
      }
      swarm.discard("x1");
      swarm.discard("x2");
    }
  }

  private static Ran join(Member host) {
    Member leader = swarm.leader();
    String token = swarm.docker(leader).ok("swarm", "join-token", "-q", "manager");
    String to = leader.host().address() + ":2377";
    return swarm.docker(host).askToJoin(token, to);
  }

  private static boolean isWell(String host) throws IOException {
    return swarm.node(swarm.leader(), host).filter(Node::isWell).isPresent();
  }

  /** Every write hung for half a minute, and was then carried out. */
  @Test
  void writesAreRefusedSoonWhereOneManagerIsGoneAndAnothersDiskIsFull() throws IOException {
    List<Member> managers =
        swarm.members().stream().filter(each -> Upkeep.Standing.of(each).manages()).toList();
    Member leader = swarm.leader();
    List<Member> others = managers.stream().filter(each -> !each.equals(leader)).toList();
    Member full = others.get(1);
    String filler = full.state() + "/filler";
    others.get(0).kill();
    full.shell("cat /dev/zero >" + filler); // ends when nothing more fits
    try {
      // The full manager first starts again twice from its reserve, with short refusals in between.
      await("lasting refusals")
          .during(Duration.ofSeconds(20))
          .until(() -> create("held-" + System.nanoTime()).status() == 503);
      assertThat(create("late").status()).isEqualTo(503);
    } finally {
      full.shell("rm -f " + filler).orThrow();
      others.get(0).start();
    }
    await("writes")
        .ignoreException(IOException.class)
        .until(() -> create("again-" + System.nanoTime()).isOk());
    assertThat(
            Upkeep.run(
                    new Upkeep(swarm, new java.util.SplittableRandom(1)).manager(), "config", "ls")
                .out())
        .doesNotContain("late");
  }

  /**
   * A client's patience is shorter than the half minute. What it writes is large: a log has some
   * room of its own on a disk that is full.
   */
  private static Answer create(String name) throws IOException {
    return swarm
        .api(swarm.member("m1").isAlive() ? swarm.member("m1") : swarm.member("m2"))
        .send(
            "POST",
            "/configs/create",
            "{\"Name\":\"" + name + "\",\"Data\":\"" + LARGE + "\"}",
            Map.of());
  }

  /** A host was cut off without a word. */
  @Test
  void aHostWithAnotherAddressSaysSoAndIsFollowed() throws IOException {
    for (String name : List.of("w1", "m3")) {
      SkepMember host = (SkepMember) swarm.member(name);
      String home = host.host().address();
      String away = home.replace("10.202.0.", "10.202.0.10");
      move(host, home, away);
      move(host, away, home);
    }
  }

  private static void move(SkepMember host, String from, String to) throws IOException {
    host.shell("ip addr flush dev eth0 && ip addr add " + to + "/24 dev eth0").orThrow();
    assertThat(Upkeep.Standing.of(host).error())
        .contains("advertised address " + from + " is not on this host", "skep move");
    host.daemon().skep("move", to).orThrow();
    await(host.name() + " to be well at " + to)
        .ignoreException(IOException.class)
        .until(() -> isWell(host.name()) && addressOf(host.name()).equals(to));
    await("its health").until(() -> host.daemon().skep("health").exit() == 0);
  }

  private static String addressOf(String host) throws IOException {
    return swarm
        .node(swarm.leader(), host)
        .map(node -> node.json().at("/Status/Addr").asText())
        .orElse("");
  }
}
