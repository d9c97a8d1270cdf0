package io.skep.daemon;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.testbed.LocalDaemon;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** What one command prints, the others take, also when the object is gone. */
@Tag("integration")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class PrintedNamesTest {
  private LocalDaemon daemon;
  private JsonNode task;

  @BeforeAll
  void removeOneServiceAndReplaceAnother(@TempDir Path data) throws IOException {
    daemon = new LocalDaemon(data);
    daemon.init();
    daemon.create("gone");
    task = daemon.awaitRunning(1).getFirst();
    skep("api", "DELETE", "/services/gone");
    await().until(() -> daemon.get("/tasks").isEmpty());
    daemon.create("web");
    skep("api", "DELETE", "/services/web");
    daemon.create("web");
  }

  @AfterAll
  void stop() {
    daemon.close();
  }

  private String skep(String... arguments) {
    return daemon.skep(arguments).orThrow();
  }

  /** Returns the columns of the first line of the log with these options. */
  private List<String> firstOfLog(String option, String value) {
    return List.of(skep("log", option, value).lines().toList().getFirst().strip().split(" {2,}"));
  }

  @Test
  void everyPrintedMomentIncludesItsEvent() {
    List<String> created = firstOfLog("--service", "gone");
    JsonNode event =
        LocalDaemon.json(skep("log", "--service", "gone", "--json").lines().toList().getFirst());
    for (String moment : List.of(created.get(0), created.get(1), event.path("time").asText())) {
      assertThat(skep("log", "--since", moment, "--until", moment)).contains("service gone");
      assertThat(skep("timeline", "--at", moment, "--before", "0", "--after", "0s"))
          .contains("service gone");
      assertThat(skep("stats", "--since", moment)).contains("gone");
      assertThat(skep("diff", "--from", moment)).contains("web");
    }
    assertThat(skep("log", "--since", created.get(0), "--until", created.get(0))).hasLineCount(1);
    String week = skep("stats", "--service", "gone").lines().toList().get(1).split(" +")[1];
    assertThat(skep("stats", "--since", week, "--until", week)).contains(week);
  }

  @Test
  void aSubscriptionBeginsAfterAnIndexOrATime() {
    assertThat(cursorAfter("0")).isZero();
    assertThat(cursorAfter("1d")).isZero();
    JsonNode event =
        LocalDaemon.json(skep("log", "--service", "gone", "--json").lines().toList().getFirst());
    long created = event.path("index").asLong();
    assertThat(cursorAfter(Long.toString(created))).isEqualTo(created);
    Instant justBefore = Instant.parse(event.path("time").asText()).minusNanos(1_000);
    assertThat(cursorAfter(justBefore.toString())).isBetween(1L, created - 1);
  }

  private long cursorAfter(String moment) {
    String name = "s" + Integer.toHexString(moment.hashCode());
    return LocalDaemon.json(skep("subscription", "create", name, "--after", moment, "--json"))
        .path("cursor")
        .asLong(-1);
  }

  @Test
  void theIdOfAStacksCommandSelectsItsEvents() {
    for (String name : List.of("shop_a", "shop_b")) {
      daemon.post(
          "/services/create",
          "{'Name':'%s','Labels':{'com.docker.stack.namespace':'shop'},'Mode':{'Replicated':{'Replicas':0}},'TaskTemplate':{'ContainerSpec':{'Image':'a'}}}"
              .formatted(name));
    }
    String id = skep("undo").lines().toList().getLast().split(" ")[0];
    assertThat(id).startsWith("shop@");
    assertThat(skep("log", "--request", id)).hasLineCount(2).contains("shop_a", "shop_b");
  }

  @Test
  void aRemovedServiceHasItsLastTaskExplained() {
    for (String name : List.of("gone", task.path("ServiceID").asText().substring(0, 7))) {
      assertThat(skep("explain", name)).startsWith("gone.1 (");
    }
  }

  @Test
  void aPeriodThatBeginsBeforeTheSwarmBeginsWithIt() {
    assertThat(skep("diff", "--from", "1d")).contains("web");
    assertThat(skep("what-if", "--from", "1w", "--add-nodes", "1:4cpu:8GiB")).isNotEmpty();
  }

  @Test
  void aRemovedServiceIsFoundByAllItsNames() {
    String id = task.path("ServiceID").asText();
    for (String name : List.of("gone", id, id.substring(0, 12), id.substring(0, 7))) {
      assertThat(skep("why", name)).startsWith("service gone: REMOVED");
      assertThat(skep("history", "service", name)).contains("created", "removed");
      assertThat(skep("revisions", name)).contains("a:1");
      assertThat(skep("log", "--service", name)).contains("service gone", "gone.1");
      assertThat(skep("stats", "--service", name)).contains("gone");
    }
  }

  @Test
  void aRemovedTaskIsFoundByAllItsNames() {
    String id = task.path("ID").asText();
    String printed = firstOfLog("--object", id).get(3);
    assertThat(printed).isEqualTo("gone.1 (" + id.substring(0, 7) + ")");
    for (String name :
        List.of(
            printed,
            id,
            id.substring(0, 7),
            "gone.1",
            "gone.1." + id,
            "gone.1." + id.substring(0, 12) + "@h")) {
      assertThat(skep("why", name)).startsWith(printed);
      assertThat(skep("history", "task", name)).contains(printed);
      assertThat(skep("log", "--object", name)).contains(printed);
      assertThat(skep("explain", name)).contains(printed);
    }
  }

  @Test
  void aNameThatWasUsedTwiceLeadsToBoth() {
    String note = daemon.skep("history", "service", "web").err().strip();
    assertThat(note).startsWith("Note: to ask about an earlier object called web, give its ID");
    assertThat(skep("why", note.substring(note.lastIndexOf(' ') + 1)))
        .startsWith("service web: REMOVED");
  }
}
