package io.skep.daemon.swarm;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.audit.record.RequestLog;
import io.skep.model.image.LocalImage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a worker hears from three managers about its images, which are named by letters. */
@Tag("integration")
final class ImageCleanupClientTest {
  private static final List<LocalImage> IMAGES =
      Stream.of("a", "b", "c", "d", "j", "x")
          .map(id -> new LocalImage(id, List.of(), List.of("app@" + digest(id)), ""))
          .toList();

  private final Deque<SwarmMember> running = new ArrayDeque<>();

  @AfterEach
  void stop() {
    running.reversed().forEach(SwarmMember::close);
  }

  @Test
  void onlyALeaderWithAMajorityTellsWhatTheLastRevisionsNeed(@TempDir Path folder)
      throws Exception {
    SwarmMember first = SwarmMember.founder(folder.resolve("m1"));
    running.add(first);
    for (String name : List.of("m2", "m3")) {
      running.add(first.joinedBy(folder.resolve(name), "Manager"));
      await().until(() -> running.getLast().state().member());
    }
    SwarmMember worker = first.joinedBy(folder.resolve("w"), "Worker");
    running.add(worker);
    InstantSource clock = InstantSource.system();
    var swarm =
        new ImageCleanupClient(
            worker.host(), new RequestLog(folder, Optional::empty, _ -> {}, clock, 0), clock);

    first.post(
        "/services/create",
        """
        {"Name":"job","Labels":{"io.skep.cron":"@yearly"},"Mode":{"ReplicatedJob":{}},
         "TaskTemplate":{"ContainerSpec":{"Image":"app@%s"}}}
        """
            .formatted(digest("j")));
    first.post("/services/create", web("a", 0));
    update(first, "b", 1);
    assertThat(swarm.neededImageIds(IMAGES, 3)).containsOnly("a", "b", "j");
    for (int tag = 2; tag < 22; tag++) {
      update(first, "c", tag);
    }
    update(first, "d", 22);
    assertThat(swarm.neededImageIds(IMAGES, 3)).containsOnly("b", "c", "d", "j");
    assertThat(swarm.neededImageIds(IMAGES, 2)).containsOnly("c", "d", "j");
    assertThatThrownBy(() -> swarm.neededImageIds(IMAGES, 0))
        .hasMessageContaining("keep 0 (expected");
    first.delete("/services/job");

    running.removeFirst().close();
    assertThat(
            await()
                .ignoreException(IOException.class)
                .until(() -> swarm.neededImageIds(IMAGES, 3), _ -> true))
        .containsOnly("b", "c", "d");

    SwarmMember follower =
        running.stream()
            .filter(each -> !each.manager().system().isActiveLeader())
            .findFirst()
            .orElseThrow();
    running.remove(follower);
    follower.close();
    assertThatThrownBy(() -> swarm.neededImageIds(IMAGES, 3)).isInstanceOf(IOException.class);
  }

  private static void update(SwarmMember manager, String image, int tag) {
    await()
        .untilAsserted(
            () ->
                manager.post(
                    "/services/web/update?version="
                        + manager.get("/services/web").at("/Version/Index"),
                    web(image, tag)));
  }

  private static String web(String image, int tag) {
    return """
        {"Name":"web","Mode":{"Replicated":{"Replicas":0}},
         "TaskTemplate":{"ContainerSpec":{"Image":"app:%d@%s"}}}
        """
        .formatted(tag, digest(image));
  }

  private static String digest(String letter) {
    return "sha256:" + Integer.toHexString(letter.charAt(0)).repeat(32);
  }
}
