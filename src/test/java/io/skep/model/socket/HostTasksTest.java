package io.skep.model.socket;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.model.spec.ComposeLabels;
import io.skep.model.spec.ComposeService;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A worker finds tasks by the labels of their containers. */
final class HostTasksTest {
  private final HostTasks tasks =
      new HostTasks(
          List.of(
              task("shop_my-db.1.ended", false, 30),
              task("shop_my-db.1.runs", true, 20),
              task("shop_my-db.12.other", true, 20),
              task("committed", true, 40)));

  private static HostContainer task(String name, boolean running, int second) {
    Map<String, String> labels =
        Map.of(
            "com.docker.swarm.service.name",
            "shop_my-db",
            ComposeService.NAME_LABEL,
            name.contains(".12.") ? "shop-my.db-12" : "database",
            ComposeService.LABEL,
            "my.db");
    return new HostContainer(name, name, labels, running, Instant.ofEpochSecond(second));
  }

  private Optional<String> successor(String service, int second) {
    Map<String, String> labels =
        Map.of(
            ComposeLabels.PROJECT, "shop",
            ComposeLabels.SERVICE, service,
            ComposeLabels.ONE_OFF, "False");
    return tasks.successorOf(
        new HostContainer("0123", "old", labels, false, Instant.ofEpochSecond(second)));
  }

  @Test
  void aNameMeansTheRunningContainerOfItsSlot() {
    for (String name : List.of("shop_my-db.1", "database")) {
      assertThat(tasks.findByName(name).map(HostContainer::name)).hasValue("shop_my-db.1.runs");
    }
    assertThat(tasks.findByName("shop_my-db.2")).isEmpty();
    assertThat(tasks.findByName("committed")).isEmpty();
  }

  @Test
  void aTaskHasTakenThePlaceOfAnOlderContainerOfItsService() {
    assertThat(successor("my.db", 10)).hasValue("shop_my-db");
    assertThat(successor("my.db", 35)).isEmpty();
    assertThat(successor("web", 10)).isEmpty();
  }
}
