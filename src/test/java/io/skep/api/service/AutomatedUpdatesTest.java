package io.skep.api.service;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.testbed.LocalDaemon;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Updates of automated services over HTTP, as the Docker CLI sends them. */
@Tag("integration")
final class AutomatedUpdatesTest {
  private static final String WEB =
      """
      {'Name':'web','TaskTemplate':{'ContainerSpec':{'Image':'a'}},'Mode':{'Replicated':{}},
       'Labels':{'io.skep.autoscale.min':'2','io.skep.autoscale.max':'4',
                 'io.skep.autoscale.cpu':'50','io.skep.autoscale.cooldown':'24h'}}
      """;

  /** Its image is missing, so each run ends at once. */
  private static final String JOB =
      """
      {'Name':'%s','Mode':{'ReplicatedJob':{}},'Labels':{'io.skep.cron':'%s'},
       'TaskTemplate':{'ContainerSpec':{'Image':'missing'},'RestartPolicy':{'Condition':'none'}}}
      """;

  @TempDir static Path folder;
  private static LocalDaemon daemon;

  @BeforeAll
  static void start() throws IOException {
    daemon = new LocalDaemon(folder);
    daemon.init();
  }

  @AfterAll
  static void stop() {
    daemon.close();
  }

  private static JsonNode update(JsonNode read, String spec) {
    return daemon.post(
        "/services/%s/update?version=%s"
            .formatted(read.path("ID").asText(), read.at("/Version/Index")),
        spec);
  }

  @Test
  void aDeployWithoutReplicasKeepsThemAndScalingStaysWithinTheBounds() {
    daemon.post("/services/create", WEB);
    JsonNode created = daemon.get("/services/web");
    assertThat(created.at("/Spec/Mode/Replicated/Replicas").asInt()).isEqualTo(2);

    String nine = created.path("Spec").toString().replace("\"Replicas\":2", "\"Replicas\":9");
    assertThat(update(created, nine).path("Warnings").toString()).contains("gets 4 instead of 9");
    update(daemon.get("/services/web"), WEB);

    JsonNode deployed = daemon.get("/services/web");
    assertThat(deployed.at("/Spec/Mode/Replicated/Replicas").asInt()).isEqualTo(4);
    assertThat(deployed.has("PreviousSpec")).isFalse();
  }

  @Test
  void aVersionOutlastsScheduledRunsButNotAnotherUpdate() {
    daemon.post("/services/create", JOB.formatted("often", "* * * * * *"));
    JsonNode read = daemon.get("/services/often");
    long seen = iteration(read);
    await().until(() -> iteration(daemon.get("/services/often")) > seen + 1);

    String rarely = JOB.formatted("often", "0 0 29 2 *");
    update(read, rarely);
    assertThatThrownBy(() -> update(read, rarely)).hasMessageContaining("update out of sequence");
    assertThat(daemon.skep("explain", "often").orThrow())
        .contains("Next run: ", "by the schedule '0 0 29 2 *' in UTC");
  }

  private static long iteration(JsonNode job) {
    return job.at("/JobStatus/JobIteration/Index").asLong();
  }

  @Test
  void aScheduleThatIsNeverDueIsRefused() {
    assertThatThrownBy(() -> daemon.post("/services/create", JOB.formatted("never", "0 0 30 2 *")))
        .hasMessageContaining("is never due");
  }
}
