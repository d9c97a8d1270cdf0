package io.skep.audit.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.access.HistoryVisibility;
import io.skep.api.gate.SwarmHistory;
import io.skep.audit.history.EventVisibility;
import io.skep.audit.timeline.TimelineReader.Entry;
import io.skep.audit.timeline.TimelineReader.Page;
import io.skep.entity.request.RequestServed;
import io.skep.model.NodeId;
import io.skep.model.image.BuildTag;
import io.skep.simulation.Simulation;
import io.skep.state.SwarmView;
import io.skep.testdata.Specs;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class TimelineReaderTest {
  private final Simulation swarm = new Simulation(new Random(1));
  private final NodeId node = swarm.join("one", 8, Map.of());
  private final SwarmHistory log =
      (index, limit) -> swarm.commands().log().stream().skip(index).limit(limit).toList();

  private TimelineReader after(long floor) {
    return new TimelineReader(
        log,
        (index, known) ->
            known.applyAll(log.eventsAfter(known.index(), (int) (index - known.index()))),
        new EventVisibility(HistoryVisibility.ALL, log::eventsOf, SwarmView::empty),
        floor);
  }

  private long index() {
    return swarm.view().index();
  }

  @Test
  void routineEventsAreCountedAndTheSameFailureOfAServiceIsOneSeries() {
    long begin = index();
    swarm.create(Specs.service("web", 2));
    swarm.run();
    swarm.availability(node, "drain");
    swarm.settle(Duration.ofMinutes(10));
    swarm.create(Specs.service("db", 3));
    swarm.run();
    Page page = after(begin).latest(index(), false);
    assertThat(page.entries())
        .filteredOn(each -> each.role() == EventRole.ACTION)
        .extracting(Entry::subject)
        .containsExactly("service db", "node one", "service web");
    assertThat(page.entries())
        .filteredOn(each -> each.series().startsWith("db "))
        .hasSize(3)
        .allMatch(each -> each.role() == EventRole.FAILURE)
        .extracting(Entry::series)
        .containsOnly(page.entries().getFirst().series());
    assertThat(
            page.routine() + page.entries().stream().mapToLong(each -> 1L + each.routine()).sum())
        .isEqualTo(index() - begin);
  }

  @Test
  void pagesOfActionsJoinWithoutAGapAndEndAtTheFloor() {
    long begin = index();
    for (int at = 0; at < 52; at++) {
      swarm.create(Specs.service("s" + at, 0));
    }
    Page newest = after(begin).actions(index());
    assertThat(newest.entries()).hasSize(50);
    assertThat(after(begin).actions(newest.after()).entries())
        .extracting(Entry::subject)
        .containsExactly("service s1", "service s0");
    assertThat(after(begin).latest(begin - 1, true).entries()).isEmpty();
    assertThat(after(begin).actions(begin - 1).entries()).isEmpty();
  }

  @Test
  void theTemporaryTagsOfABuildAreNoActions() {
    long begin = index();
    String build = BuildTag.forImage("shop", BuildTag.newId(Instant.EPOCH, new Random(1)));
    served("build", build);
    served("tag", build, "repo shop:latest");
    served("remove", build);
    served("tag", "shop:latest", "repo skep-before-build:1");
    served("remove", "skep-before-build:1");
    served("remove", "mine:1");
    assertThat(after(begin).latest(index(), false).entries())
        .extracting(Entry::subject)
        .containsExactly("image mine:1");
  }

  private void served(String action, String image, String... details) {
    swarm
        .commands()
        .idempotentRequest(
            "served" + index(),
            new RequestServed(
                action,
                "image",
                image,
                "",
                "",
                "",
                "",
                List.of(details),
                node.value(),
                Instant.EPOCH,
                200,
                null),
            swarm.user());
  }
}
