package io.skep.agent.image;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.skep.agent.engine.EngineException;
import io.skep.model.image.LocalImage;
import io.skep.model.image.PinnedImage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What happens in the middle of a cleanup, on a full disk with the images v1 and v2. */
final class CleanupRoundTest {
  @TempDir Path folder;
  private FakeNode node;

  @BeforeEach
  void pull() {
    node = new FakeNode(folder);
    node.pull("v1");
    node.pull("v2");
  }

  @Test
  void aTaskThatComesAfterTheLeadersAnswerKeepsItsImage() throws Exception {
    node.afterAnswer = _ -> node.images.beforeUse("app:v1");
    node.round();
    assertThat(node.stored).containsOnlyKeys("v1");
  }

  @Test
  void aRoundThatIsInterruptedSavesWhatItHasLearned() {
    node.images.pulledImages().forget("v1", Instant.MAX);
    Thread.currentThread().interrupt();
    node.images.pulledImages().save();
    assertThat(Thread.interrupted()).isTrue();
    node.restart();
    assertThat(node.images.pulledImages().all())
        .extracting(each -> each.id())
        .containsExactly("v2");
  }

  @Test
  void aTagAfterTheChoiceKeepsTheImage() throws Exception {
    node.afterAnswer = _ -> node.tag("v1", "mine:1");
    node.round();
    assertThat(node.stored).containsOnlyKeys("v1");
  }

  @Test
  void aPinnedImageGoesUnlessItIsNeededOrHasATagOfItsUser() throws Exception {
    for (String id : List.of("a", "b", "c")) {
      String tag = new PinnedImage("shop:latest", "sha256:" + id.repeat(64)).tag();
      node.stored.put(
          id,
          new LocalImage(
              id, id.equals("c") ? List.of(tag, "shop:latest") : List.of(tag), List.of(), ""));
    }
    node.needed.add("b");
    node.round();
    assertThat(node.stored).containsOnlyKeys("b", "c");
  }

  @Test
  void eachRemovalNeedsAnAnswerOfItsOwn() throws Exception {
    node.beforeRemoval = _ -> node.led = false;
    assertThat(node.round().orElseThrow()).contains("100% full", "no leader");
    assertThat(node.stored).containsOnlyKeys("v2");
  }

  @Test
  void aTaskThatComesDuringARemovalSeesThatItMustPull() throws Exception {
    node.needed.add("v2");
    FutureTask<Boolean> found =
        new FutureTask<>(
            () -> {
              node.images.beforeUse("app:v1");
              return node.stored.containsKey("v1");
            });
    node.beforeRemoval =
        _ -> {
          Thread task = Thread.ofPlatform().start(found);
          await().until(() -> task.getState() == Thread.State.WAITING || found.isDone());
        };
    node.round();
    assertThat(found.get()).isFalse();
  }

  @Test
  void aPullWhoseImageIsRemovedUnderItIsRepeated() {
    FutureTask<Optional<String>> once = new FutureTask<>(node::round);
    node.images.pull(
        "app:v1",
        () -> {
          node.download("v1");
          once.run();
        });
    assertThat(node.recorded).contains("v1");
    assertThat(node.stored).containsOnlyKeys("v1");
    assertThat(node.images.pulledImages().get("v1")).isPresent();
  }

  @Test
  void aRefusalIsReportedAndDoesNotHoldUpTheOthers() throws Exception {
    node.beforeRemoval =
        id -> {
          if (id.equals("v1")) {
            throw EngineException.conflict("it is mounted");
          }
        };
    assertThat(node.round().orElseThrow()).contains("it is mounted");
    assertThat(node.recorded).containsExactly("v2");
  }

  @Test
  void whatCouldNotBeWrittenIsWrittenLaterAndOutlivesARestart() throws Exception {
    Path obstacle = Files.createDirectory(folder.resolve("pulled-images.json.new"));
    node.pull("v3");
    Files.delete(obstacle);
    node.pull("v1");
    node.restart();
    node.round();
    assertThat(node.recorded).containsExactly("v2", "v3", "v1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "null", "[null]", "[{\"id\":\"v1\",\"references\":[]}]", "[{"})
  void aDamagedFileRemovesNothing(String content) throws Exception {
    Files.writeString(folder.resolve("pulled-images.json"), content);
    node.restart();
    assertThat(node.round().orElseThrow()).contains("not Skep's: 2");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "high-percent: 0.85",
        "high-percent: 100",
        "low-percent: 90",
        "keep: 0",
        "path: var"
      })
  void aWrongSettingIsNamed(String line) {
    var all =
        ConfigFactory.parseString("skep.image-cleanup." + line)
            .withFallback(ConfigFactory.defaultReference());
    assertThatThrownBy(() -> ImageCleanupSettings.of(all))
        .hasMessageContaining(line + " (expected: ");
  }
}
