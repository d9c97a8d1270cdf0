package io.skep.daemon;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.audit.webhook.Receiver;
import io.skep.testbed.FreePorts;
import io.skep.testbed.LocalDaemon;
import io.skep.testbed.SavedAs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A swarm that was restored for a drill once sent its events to the real swarm's webhooks, under
 * the ids of other, real events.
 */
@Tag("integration")
final class RestoreDrillTest {
  private static final String SECRET = "whsec_" + "A".repeat(32);

  /** All events that any of the swarms has shown, by source and id. */
  private final Map<String, JsonNode> seen = new HashMap<>();

  @TempDir Path folder;

  @Test
  void aDrillIsSilentUntilItIsToldAndThenHasIdsOfItsOwn() throws IOException {
    try (Receiver receiver = Receiver.start(SECRET, 0)) {
      backUp(receiver);
      assertThat(restore("drill", "--drain"))
          .contains("Webhook ci is stopped until: skep subscription redeliver ci");
      try (LocalDaemon drill = new LocalDaemon(folder.resolve("drill"))) {
        long index = change(drill, "drill");
        assertThat(drill.skep("subscription", "inspect", "ci").orThrow())
            .contains("restored without --take-over");
        assertThat(drill.get("/nodes").findValuesAsText("Availability")).contains("drain");
        assertThat(receiver.messages()).extracting(Receiver.Message::id).allMatch(this::isPlain);
        drill.skep("subscription", "redeliver", "ci").orThrow();
        awaitBranched(receiver, index);
      }
    }
  }

  @Test
  void aTakeOverAndAForcedClusterKeepSendingUnderNewIds() throws IOException {
    try (Receiver receiver = Receiver.start(SECRET, 0)) {
      backUp(receiver);
      assertThat(restore("heir", "--take-over")).doesNotContain("stopped");
      try (LocalDaemon heir = new LocalDaemon(folder.resolve("heir"))) {
        String first = awaitBranched(receiver, change(heir, "heir"));
        heir.post(
            "/swarm/init",
            "{'ForceNewCluster':true,'ListenAddr':'127.0.0.1:%d','AdvertiseAddr':'127.0.0.1'}"
                .formatted(FreePorts.next()));
        assertThat(awaitBranched(receiver, change(heir, "forced"))).isNotEqualTo(first);
        assertThat(heir.skep("log").orThrow()).contains("the log branches after event");
      }
    }
  }

  @Test
  void aDeploymentThatWasUnderWayStopsWithoutARollback() throws IOException {
    try (LocalDaemon real = new LocalDaemon(folder.resolve("real"))) {
      real.init();
      real.create("first");
      real.awaitRunning(1);
      real.post(
          "/skep/v1/stacks/shop/deploy",
          "{'compose':{'services':{'web':{'image':'a:1','deploy':{'update_config':{'monitor':'1h'}}}}}}");
      real.awaitRunning(2);
      Files.writeString(folder.resolve("keys"), real.skep("backup", folder + "/backup").orThrow());
    }
    restore("drill", "--drain");
    try (LocalDaemon drill = new LocalDaemon(folder.resolve("drill"))) {
      await()
          .untilAsserted(
              () ->
                  assertThat(drill.skep("deployment", "show", "shop").out())
                      .contains("changes of it remain: the swarm was restored"));
      assertThat(drill.get("/services")).hasSize(2);
    }
  }

  /** Makes a backup of a swarm with a webhook, which then goes on. */
  private void backUp(Receiver receiver) throws IOException {
    try (LocalDaemon real = new LocalDaemon(folder.resolve("real"))) {
      real.init();
      Path secret = SavedAs.NOTEPAD.write(folder.resolve("secret"), SECRET + "\n");
      String create =
          "subscription create ci --type config --webhook %s --secret-file %s"
              .formatted(receiver.url(), secret);
      real.skep(create.split(" ")).orThrow();
      String other = real.skep("backup", folder + "/backup").orThrow();
      String key = real.skep("backup", folder + "/backup").orThrow();
      SavedAs.POWERSHELL.write(folder.resolve("keys"), other + key);
      long index = change(real, "real");
      await().until(() -> receiver.taken().contains(index));
    }
    assertThat(seen.keySet()).allMatch(name -> name.matches("/skep/swarms/\\w+ \\d+"));
  }

  /** Creates a config, checks the names of all events so far, and returns the config's index. */
  private long change(LocalDaemon swarm, String name) {
    swarm.post("/configs/create", "{'Name':'%s','Data':'eA=='}".formatted(name));
    long index = swarm.get("/configs/" + name).at("/Version/Index").asLong();
    List<JsonNode> events =
        swarm
            .skep("api", "GET", "/skep/v1/events?format=cloudevents&after=0")
            .orThrow()
            .lines()
            .filter(line -> line.startsWith("data: "))
            .map(line -> LocalDaemon.json(line.substring("data: ".length())))
            .toList();
    boolean isFirst = seen.isEmpty();
    assertThat(seen.containsKey(nameOf(events.getFirst()))).isEqualTo(!isFirst);
    for (JsonNode event : events) {
      assertThat(seen.computeIfAbsent(nameOf(event), unseen -> event)).isEqualTo(event);
    }
    return index;
  }

  private static String nameOf(JsonNode event) {
    return event.path("source").asText() + " " + event.path("id").asText();
  }

  private boolean isPlain(String webhookId) {
    return webhookId.matches("[a-z0-9]+-\\d+");
  }

  /** Waits for the event with this index of a branch, and returns the branch. */
  private String awaitBranched(Receiver receiver, long index) {
    return await()
        .until(
            () ->
                receiver.messages().stream()
                    .filter(each -> each.isTaken() && each.index() == index && !isPlain(each.id()))
                    .map(each -> each.id().split("-")[1])
                    .toList(),
            branches -> !branches.isEmpty())
        .getFirst();
  }

  private String restore(String to, String option) {
    String words =
        ("restore %1$s/backup --key-file %1$s/keys --to %1$s/%2$s --advertise-addr 127.0.0.1"
                + " --listen-addr 127.0.0.1:%3$d %4$s")
            .formatted(folder, to, FreePorts.next(), option);
    return LocalDaemon.run(DaemonMain.commandLine(), words.split(" ")).orThrow();
  }
}
