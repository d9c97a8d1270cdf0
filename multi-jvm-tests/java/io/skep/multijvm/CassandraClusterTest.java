package io.skep.multijvm;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.EngineTest;
import io.skep.testbed.RealTimeouts;
import java.io.IOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Three managers on three Cassandra nodes that ask for TLS and a password, under the laws of {@link
 * ChaosTest}. {@code -Dskep.faults=A,B} plays only these faults.
 */
@EngineTest
@Tag("multihost")
@Tag("cassandra")
@Tag("exhaustive")
@RealTimeouts
@Tag("alone")
final class CassandraClusterTest {

  private static final long SEED = Long.getLong("skep.seed", 20_261_226L);

  /** The faults that leave a majority of both the replicas and the managers undisturbed. */
  private static final List<Fault> OF_ONE_NODE =
      List.of(
          Fault.CASSANDRA_NODE_FREEZES, Fault.CASSANDRA_NODE_CUT_OFF, Fault.CASSANDRA_NODE_DIES);

  private static final Map<Fault, List<Result>> RESULTS = new EnumMap<>(Fault.class);
  private static Swarm swarm;
  private static Rounds rounds;

  @BeforeAll
  static void threeManagersJoin() throws IOException {
    swarm = Swarm.onCassandraCluster(3, 3, 0);
    rounds = Rounds.on(swarm, SEED);
  }

  @AfterAll
  static void endTheSwarm() {
    System.out.print(Chaos.table(RESULTS));
    if (swarm != null) {
      swarm.close();
    }
  }

  /** A node that is still out after the round before would turn one failed node into two. */
  private static void awaitAllNodesServe() {
    swarm.cluster().orElseThrow().awaitAllAnswer();
    swarm.each(
        manager ->
            await(manager.name() + " to be connected to all Cassandra nodes")
                .untilAsserted(
                    () ->
                        assertThat(logged(manager, "no connection to Cassandra node"))
                            .isEqualTo(logged(manager, "is connected again"))));
  }

  private static long logged(Member manager, String words) {
    String log = ((SkepMember) manager).daemon().log();
    return log.lines().filter(line -> line.contains(words)).count();
  }

  static Stream<Fault> faults() {
    String chosen = System.getProperty("skep.faults");
    return chosen != null
        ? Stream.of(chosen.split(",")).map(Fault::valueOf)
        : Stream.concat(
            OF_ONE_NODE.stream(),
            Stream.of(
                Fault.CASSANDRA_TWO_DOWN,
                Fault.CASSANDRA_LEADERS_DEPOSED,
                Fault.CASSANDRA_TAIL_LOST));
  }

  @ParameterizedTest
  @MethodSource("faults")
  void theLawsHoldUnder(Fault fault) throws IOException {
    if (OF_ONE_NODE.contains(fault)) {
      awaitAllNodesServe();
    }
    Result result = rounds.play(fault);
    System.out.println(result);
    RESULTS.put(fault, List.of(result));
    int failed = OF_ONE_NODE.contains(fault) ? result.verdict().unknown() : 0;
    if (!result.violations().isEmpty() || failed > 0) {
      Evidence.keep(swarm, result.violations()).forEach(System.out::println);
    }
    assertThat(result.violations()).as(fault + " with seed " + SEED).isEmpty();
    assertThat(result.verdict().acknowledged()).as("acknowledged writes").isPositive();
    assertThat(failed).as("writes that failed although only one node did").isZero();
  }
}
