package io.skep.automation;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.service.ServiceCommand;
import io.skep.model.Sealed;
import io.skep.model.TaskId;
import io.skep.model.spec.ImageTracking;
import io.skep.model.spec.ReplicatedJob;
import io.skep.model.spec.ServiceMode;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.UpdateState;
import io.skep.model.spec.UpdateStatus;
import io.skep.testdata.Specs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When registries are asked, and what a digest does to a service. */
final class ImageTrackerTest {
  private static final String APP = "registry.test/app:1";

  /** A sealed text is a nonce, a colon and the text. */
  private final LoopBench<DigestRequest, DigestResponse> bench =
      new LoopBench<>(() -> new ImageTracker(box -> box.base64().split(":")[1]));

  @Test
  void aNewDigestIsAnUpdateUnlessItWasRolledBack() {
    bench.create(spec("web", APP + "@" + digest(1), "5s"));
    serve(2);
    bench.seconds(1);
    assertThat(image("web")).isEqualTo(APP + "@" + digest(2));

    var done = new UpdateStatus(UpdateState.ROLLBACK_COMPLETED.toString(), bench.now, null, "");
    bench.send("web", new ServiceCommand.RollBackService(2, done));
    bench.seconds(20);
    bench.failOver();
    bench.seconds(20);
    assertThat(image("web")).isEqualTo(APP + "@" + digest(1));
    assertThat(bench.loop.problems()).singleElement().asString().contains(digest(2), "rolled back");
    assertThat(bench.reports).as("one of each leader").hasSize(2);

    serve(3);
    bench.seconds(5);
    assertThat(image("web")).isEqualTo(APP + "@" + digest(3));
    assertThat(bench.loop.problems()).isEmpty();
  }

  @Test
  void aPausedUpdateIsATroubleWhileItLasts() {
    bench.create(spec("web", APP + "@" + digest(1), "1h"));
    serve(2);
    bench.seconds(1);
    var paused = new UpdateStatus(UpdateState.PAUSED.toString(), bench.now, null, "");
    bench.send("web", new ServiceCommand.SetUpdateStatus(2, paused));
    bench.seconds(20);
    assertThat(bench.reports)
        .isEqualTo(bench.loop.problems())
        .singleElement()
        .asString()
        .contains("paused");

    bench.update(spec("web", APP + "@" + digest(2), "2h"));
    bench.seconds(1);
    assertThat(bench.loop.problems()).isEmpty();
  }

  @Test
  void servicesWithTheSameTagAndCredentialsShareALookup() {
    for (String text : List.of("a:anna", "b:anna", "c:anna", "d:bert")) {
      String name = text.substring(0, 1);
      bench.send(name, new ServiceCommand.CreateService(spec(name, APP, "1m"), new Sealed(text)));
      serve(1);
      bench.seconds(7);
    }
    bench.seconds(120);
    bench.asked.clear();
    serve(2);
    bench.seconds(600);
    assertThat(bench.asked).filteredOn(it -> it.credentials().equals("anna")).hasSize(10);
    assertThat(bench.asked).filteredOn(it -> it.credentials().equals("bert")).hasSize(10);
    assertThat(List.of("a", "b", "c", "d")).allMatch(name -> image(name).endsWith(digest(2)));
    assertThat(bench.asked.toString()).doesNotContain("anna");
  }

  @ParameterizedTest
  @CsvSource({"app,0s,10", "docker.io/library/app:1,5m,2", "registry.test/app,0s,600"})
  void dockerHubIsAskedAtMostOnceAMinute(String image, String interval, int questions) {
    bench.create(spec("web", image, interval));
    serve(1);
    bench.seconds(300);
    bench.now = bench.now.minus(Duration.ofDays(1));
    bench.seconds(300);
    assertThat(bench.asked).hasSize(questions).noneMatch(DigestRequest::viaEngine);
    assertThat(bench.service("web").revision()).isEqualTo(2);
  }

  @Test
  void anAnswerFromBeforeADeployDoesNotTakeItBack() {
    bench.create(spec("web", APP + "@" + digest(1), "1h"));
    bench.seconds(1);
    bench.update(spec("web", APP + "@" + digest(2), "1h"));
    bench.answer(bench.asked.getFirst(), new DigestResponse.Found(digest(1)));
    bench.seconds(5);
    assertThat(image("web")).endsWith(digest(2));
  }

  @Test
  void aRunOfAJobIsNotInterrupted() {
    ServiceMode job = new ServiceMode(null, null, new ReplicatedJob(1L, 1L), null);
    bench.create(spec("job", APP, "1h").withMode(job));
    serve(1);
    bench.seconds(5); // its task is yet to be created
    TaskId task = bench.start("job", 1).getFirst();
    bench.seconds(200);
    assertThat(image("job")).isEqualTo(APP);
    bench.report(task, TaskState.COMPLETE);
    bench.seconds(1);
    assertThat(image("job")).endsWith(digest(1));
    assertThat(bench.asked).hasSize(1);
  }

  @Test
  void expiredCredentialsAreATroubleUntilTheyAreMended() {
    ServiceSpec spec = spec("web", APP, "10s");
    bench.send("web", new ServiceCommand.CreateService(spec, new Sealed("1:old")));
    List<Long> times = new ArrayList<>();
    long start = bench.now.getEpochSecond() + 1;
    bench.outside =
        question -> {
          times.add(bench.now.getEpochSecond() - start);
          return question.credentials().equals("old")
              ? new DigestResponse.Failed("expired")
              : new DigestResponse.Found(digest(1));
        };
    bench.seconds(1000);
    assertThat(times).containsExactly(0L, 20L, 60L, 140L, 300L, 620L, 940L);
    assertThat(bench.reports)
        .containsExactly(new AutomationProblem("web", "image " + APP + ": expired"))
        .isEqualTo(bench.loop.problems());

    bench.send("web", new ServiceCommand.UpdateService(spec, 1, new Sealed("2:new")));
    bench.seconds(1);
    assertThat(image("web")).endsWith(digest(1));
    assertThat(bench.loop.problems()).isEmpty();
  }

  @Test
  void retryAfterHoldsAllTagsOfThatRegistryAndNoOthers() {
    bench.create(spec("a", APP, "1s"));
    bench.outside = question -> new DigestResponse.Throttled("slow down", Duration.ofMinutes(5));
    bench.seconds(1);
    bench.create(spec("b", "registry.test/other", "1s"));
    bench.create(spec("c", "elsewhere.test/app", "1h"));
    serve(1);
    bench.seconds(300);
    assertThat(bench.asked)
        .map(DigestRequest::image)
        .containsExactly(APP, "elsewhere.test/app:latest");
    bench.seconds(1);
    assertThat(List.of("a", "b", "c")).allMatch(name -> image(name).endsWith(digest(1)));
  }

  @Test
  void theEngineFetchesAtMostOnceAnHourAndThatIsSaidOnce() {
    bench.create(spec("web", APP, "1m"));
    bench.outside =
        question ->
            question.viaEngine()
                ? new DigestResponse.Found(digest(1))
                : new DigestResponse.NeedsEngine("no HEAD");
    bench.seconds(3600);
    assertThat(image("web")).endsWith(digest(1));
    assertThat(bench.asked).filteredOn(DigestRequest::viaEngine).hasSize(1);
    bench.seconds(300);
    assertThat(bench.asked).filteredOn(DigestRequest::viaEngine).hasSize(2);
    assertThat(bench.reports)
        .singleElement()
        .asString()
        .contains("no HEAD; the engine fetches the manifest instead");
  }

  @Test
  void aSilentRegistryDelaysNoOtherAndGetsFewQuestionsAtATime() {
    for (int i = 0; i < 6; i++) {
      bench.create(spec("a" + i, "silent.test/app:" + i, "1h"));
    }
    bench.create(spec("web", APP, "1h"));
    bench.outside =
        question -> question.image().equals(APP) ? new DigestResponse.Found(digest(1)) : null;
    bench.seconds(1);
    assertThat(image("web")).endsWith(digest(1));
    assertThat(bench.asked).hasSize(5);
    bench.seconds(61);
    assertThat(bench.cancelled).hasSize(4);
    assertThat(bench.asked).hasSize(7);
    assertThat(bench.loop.problems()).hasSize(4);
  }

  @Test
  void aDigestWithoutATagCannotBeFollowed() {
    bench.create(spec("web", "registry.test:5000/app@" + digest(1), "1s"));
    bench.seconds(5);
    assertThat(bench.asked).isEmpty();
    assertThat(bench.reports).singleElement().asString().contains("no tag to follow");
  }

  @Test
  void anImageThatIsPinnedByItsIdHasNoTagToFollow() {
    String pinned = "app:1-skep-" + "a".repeat(12) + "@sha256:" + "a".repeat(64);
    assertThat(ImagePlan.tag(spec("web", pinned, "1s"))).isEmpty();
  }

  private void serve(int digit) {
    bench.outside = question -> new DigestResponse.Found(digest(digit));
  }

  private static String digest(int digit) {
    return "sha256:" + String.valueOf(digit).repeat(64);
  }

  private static ServiceSpec spec(String name, String image, String interval) {
    return Specs.service(name, 1).withImage(image).withLabel(ImageTracking.LABEL, interval);
  }

  private String image(String name) {
    return bench.service(name).spec().image();
  }
}
