package io.skep.simulation;

import static io.skep.simulation.StackBench.CHAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.deployment.DeploymentState;
import io.skep.model.LeftData;
import io.skep.orchestrator.Forecast;
import io.skep.testdata.Seeds;
import org.junit.jupiter.api.Test;

/** What deployments do with volumes. */
final class StackVolumesTest {
  private final StackBench bench = new StackBench(Seeds.generator(1));

  @Test
  void thePlanNamesDataThatStaysBehind() {
    String db =
        "db: {image: 'web:1', volumes: [{type: volume, source: data, target: /d}], deploy: {placement: {constraints: ['node.hostname==n1']}}}";
    bench.deploy(db);
    assertThat(bench.draft(CHAIN).warnings())
        .containsExactly("s_db leaves the volume s_data behind on n1; it is not deleted");
    assertThat(bench.forecast(bench.draft(db.replace("n1", "n2"))).moves().get("s_db"))
        .flatMap(Forecast.Move::leftBehind)
        .extracting(LeftData::hostname)
        .containsExactly("n1");
  }

  /** The new service started beside the old one, and two PostgreSQL servers ruined their files. */
  @Test
  void aRenamedDatabaseGetsItsVolumeAloneAndOnItsNode() {
    bench.deploy(StackBench.DATABASE.formatted("db", "web:1"));
    String renamed = StackBench.DATABASE.formatted("pg", "web:2");
    assertThat(bench.draft(renamed.replace("==n1", "!=n3")).problems())
        .singleElement()
        .asString()
        .contains("constrain it to n1");
    bench.prunes = false;
    assertThat(bench.draft(renamed).problems())
        .singleElement()
        .asString()
        .contains("beside s_db", "--prune");
    bench.prunes = true;
    assertThat(bench.draft(renamed).warnings())
        .containsExactly("s_pg takes the volume s_data over from s_db, whose tasks stop first");
    assertThat(bench.end(bench.startedFor(0, renamed.replace("web:2", "crash:2"))).state())
        .isEqualTo(DeploymentState.ROLLED_BACK);
    bench.deploy(bench.undo(bench.deploy(renamed)));
    bench.deploy(
        bench.undo(
            bench.deploy(
                renamed
                    + "db: {image: 'web:1', deploy: {update_config: {order: start-first}, placement: {constraints: ['node.hostname==n1']}}}")));
  }

  @Test
  void aVolumeThatIsSharedAcrossNodesIsNamed() {
    String two =
        StackBench.DATABASE.formatted("a", "web:1") + StackBench.DATABASE.formatted("b", "web:1");
    assertThat(bench.draft(two).warnings()).isEmpty();
    assertThat(bench.draft(two.replace("==n1", "!=n1")).warnings())
        .singleElement()
        .asString()
        .contains("s_a and s_b", "each node has its own");
  }

  @Test
  void tasksThatAreAboutToEndRefuseNothing() {
    String db = StackBench.DATABASE.formatted("db", "web:1");
    bench.deploy(db);
    bench.remove("db");
    bench.deploy(db);
  }
}
