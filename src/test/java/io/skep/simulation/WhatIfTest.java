package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.entity.service.ServiceCommand;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.limit.Limits;
import io.skep.model.spec.CanaryPolicy;
import io.skep.model.spec.ServiceSpec;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.testdata.Seeds;
import io.skep.whatif.RecordedPeriod;
import io.skep.whatif.Report;
import io.skep.whatif.Report.Moved;
import io.skep.whatif.Report.Waiting;
import io.skep.whatif.WhatIf;
import io.skep.whatif.WhatIfChanges;
import io.skep.whatif.WhatIfChanges.NewNodes;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Recorded time is replayed as it was, and differs only by the changes. */
@Tag("integration")
final class WhatIfTest extends LawBench {
  private static final long CPU = 1_000_000_000L;

  /**
   * Tasks crash, fail and are updated here while the nodes come and go, so a decision that comes a
   * moment earlier may have another result.
   */
  @Test
  void mostTasksOfAnyHistoryArePlacedWhereTheyWere() {
    long all = 0;
    long same = 0;
    for (int seed = 1; seed <= 60; seed++) {
      Story story = new Story(Seeds.generator(seed), 10);
      if (!story.isDark()) {
        story.run();
        List<LoggedEvent> log = story.log();
        Instant end = log.getLast().recorded().meta().time();
        Report report =
            WhatIf.analyze(
                after(log, log.size() / 4, end), WhatIfChanges.NONE, Limits.DEFAULT, percent -> {});
        all += report.fidelity().placements();
        same += report.fidelity().same();
      }
    }
    assertThat(all).isGreaterThan(200);
    assertThat(same).isGreaterThan(all * 85 / 100);
  }

  @Test
  void withoutChangesTheReportNamesNoDifference() {
    swarm.join("n1", 4, Map.of());
    swarm.join("n2", 4, Map.of());
    int start = swarm.commands().size();
    ServiceId web = swarm.create(Specs.replicated("web", 3).build());
    swarm.create(Specs.global("agent").build());
    pass(LONG);
    swarm.update(web, Specs.replicated("web", 5).image("alpine:2").build());
    pass(LONG);
    Report report = ask(start, WhatIfChanges.NONE);
    assertThat(report.fidelity()).isEqualTo(new Report.Fidelity(8, 8));
    assertThat(report.moved()).isEmpty();
    assertThat(report.waits()).isEmpty();
    assertThat(report.shortages()).isEmpty();
    assertThat(report.omitted()).isZero();
  }

  @Test
  void canariesAndTheirPromotionAreReplayed() {
    swarm.join("n1", 4, Map.of());
    int start = swarm.commands().size();
    ServiceSpec spec = Specs.replicated("web", 3).build().withLabel(CanaryPolicy.LABEL, "1");
    ServiceId web = swarm.create(spec);
    pass(LONG);
    swarm.update(web, spec.withImage("alpine:2"));
    pass(LONG);
    swarm.commands().service(web, new ServiceCommand.PromoteCanaries(2), swarm.user());
    pass(LONG);
    Report report = ask(start, WhatIfChanges.NONE);
    assertThat(report.fidelity()).isEqualTo(new Report.Fidelity(6, 6));
    assertThat(report.shortages()).isEmpty();
  }

  @Test
  void withoutANodeItsTasksGoElsewhere() {
    swarm.join("n1", 4, Map.of());
    NodeId n2 = swarm.join("n2", 4, Map.of());
    swarm.create(Specs.replicated("old", 2).build());
    pass(LONG);
    int start = swarm.commands().size();
    swarm.create(Specs.replicated("new", 2).build());
    pass(LONG);
    Report report = ask(start, new WhatIfChanges(Set.of(n2), List.of(), Map.of()));
    assertThat(report.moved()).extracting(Moved::was).containsExactly("n2", "n2");
    assertThat(report.moved()).extracting(Moved::would).containsExactly("n1", "n1");
    assertThat(report.moved())
        .extracting(moved -> moved.task().substring(0, 4))
        .containsExactly("new.", "old.");
    assertThat(report.waits()).isEmpty();
    assertThat(report.nodes()).extracting(Report.Load::node).containsExactly("n1", "n2");
    assertThat(report.was().nodes()).isEqualTo(2);
    assertThat(report.would().nodes()).isEqualTo(1);
  }

  @Test
  void withoutANodeThatIsNeededTasksWaitAndTheReportSaysWhy() {
    swarm.join("n1", 2, Map.of());
    NodeId n2 = swarm.join("n2", 2, Map.of());
    int start = swarm.commands().size();
    swarm.create(Specs.replicated("web", 4).reserving(CPU, 0).build());
    pass(LONG);
    Report report = ask(start, new WhatIfChanges(Set.of(n2), List.of(), Map.of()));
    assertThat(report.would().waiting()).isEqualTo(2);
    assertThat(report.waits()).hasSize(2).allMatch(Waiting::open);
    assertThat(report.waits())
        .extracting(Waiting::reason)
        .containsOnly("no suitable node (insufficient resources on 1 node)");
    assertThat(report.shortages()).extracting(Report.Shortage::missing).containsExactly(4L);
    assertThat(report.nodes().getFirst().nanoCpusWould()).isEqualTo(2 * CPU);
  }

  @Test
  void withMoreNodesTasksWaitForAShorterTime() {
    swarm.join("n1", 2, Map.of());
    int start = swarm.commands().size();
    swarm.create(Specs.replicated("web", 4).reserving(CPU, 0).build());
    pass(LONG);
    swarm.join("n2", 2, Map.of());
    pass(LONG);
    Report report =
        ask(start, new WhatIfChanges(Set.of(), List.of(new NewNodes(2, CPU, 1 << 30)), Map.of()));
    assertThat(report.was().waited()).isGreaterThan(1_000);
    assertThat(report.would().waited()).isLessThan(1);
    assertThat(report.would().nodes()).isEqualTo(4);
    assertThat(report.waits()).hasSize(2).noneMatch(Waiting::open);
    assertThat(report.nodes())
        .filteredOn(node -> node.node().startsWith("new-"))
        .extracting(Report.Load::nanoCpusWould)
        .containsExactly(CPU, CPU);
  }

  @Test
  void withAnotherSpecTasksFindRoom() {
    swarm.join("n1", 2, Map.of());
    int start = swarm.commands().size();
    Specs large = Specs.replicated("web", 4).reserving(CPU, 0);
    ServiceId web = swarm.create(large.build());
    pass(LONG);
    swarm.update(web, large.forced().build());
    pass(LONG);
    WhatIfChanges smaller =
        new WhatIfChanges(Set.of(), List.of(), Map.of(web, large.reserving(CPU / 2, 0).build()));
    Report report = ask(start, smaller);
    assertThat(report.was().waiting()).isEqualTo(2);
    assertThat(report.would().waiting()).isZero();
  }

  @Test
  void theWorkEndsWhenItIsNoLongerWanted() {
    swarm.join("n1", 2, Map.of());
    swarm.create(Specs.replicated("web", 1).build());
    pass(LONG);
    RecordedPeriod time = after(swarm.commands().log(), 1, swarm.clock().instant());
    assertThatThrownBy(
            () ->
                WhatIf.analyze(
                    time,
                    WhatIfChanges.NONE,
                    Limits.DEFAULT,
                    percent -> {
                      if (percent >= 50) {
                        throw new CancellationException();
                      }
                    }))
        .isInstanceOf(CancellationException.class);
  }

  /** Runs the swarm until this much time has passed,. */
  private void pass(Duration duration) {
    Instant end = swarm.clock().instant().plus(duration);
    swarm.settle(duration);
    swarm.clock().advanceTo(end);
  }

  private Report ask(int from, WhatIfChanges changes) {
    RecordedPeriod time = after(swarm.commands().log(), from, swarm.clock().instant());
    return WhatIf.analyze(time, changes, Limits.DEFAULT, percent -> {});
  }

  static RecordedPeriod after(List<LoggedEvent> log, int from, Instant end) {
    return new RecordedPeriod(
        SwarmView.empty().applyAll(log.subList(0, from)),
        log.get(from - 1).recorded().meta().time(),
        end,
        log.subList(from, log.size()).iterator());
  }
}
