package io.skep.automation.runtime;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.skep.automation.AutomationProblem;
import io.skep.automation.DigestResponse;
import io.skep.entity.service.ServiceCommand;
import io.skep.model.Cause;
import io.skep.model.IdSource;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.model.ServiceId;
import io.skep.model.spec.ImageTracking;
import io.skep.simulation.InMemoryCommands;
import io.skep.state.LiveView;
import io.skep.testbed.Wait;
import io.skep.testdata.Specs;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.testkit.typed.Effect;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.BehaviorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The actor of a loop waits for no source, and leaves nothing behind. */
final class LoopActorTest {
  private static final String DIGEST = "sha256:" + "1".repeat(64);

  private final ActorTestKit kit =
      ActorTestKit.create(
          ConfigFactory.parseString(
              "pekko.actor { provider = local, testkit.typed.default-timeout = 50s }"));
  private final LiveView view = new LiveView();
  private final InMemoryCommands commands = new InMemoryCommands(view);
  private final AtomicReference<List<AutomationProblem>> troubles =
      new AtomicReference<>(List.of());

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  @Test
  void aSourceThatHangsOrThrowsDisturbsNoOtherAndEndsWithTheActor() throws InterruptedException {
    CountDownLatch hanging = new CountDownLatch(1);
    CountDownLatch interrupted = new CountDownLatch(1);
    ActorRef<LoopActor.Message> actor =
        kit.spawn(
            tracker(
                question -> {
                  if (question.image().startsWith("odd")) {
                    throw new IllegalStateException("a defect that this test has planted");
                  }
                  if (question.image().startsWith("slow")) {
                    hanging.countDown();
                    try {
                      new CountDownLatch(1).await();
                    } finally {
                      interrupted.countDown();
                    }
                  }
                  return new DigestResponse.Found(DIGEST);
                }));
    create("slow");
    assertThat(hanging.await(Wait.TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    create("odd");
    create("web");
    await()
        .untilAsserted(
            () -> {
              assertThat(troubles.get()).map(AutomationProblem::serviceName).contains("odd");
              assertThat(view.current().service(new ServiceId("web")).orElseThrow().value().spec())
                  .matches(spec -> spec.image().endsWith(DIGEST));
            });
    assertThat(commands.last().recorded().meta().principal())
        .isEqualTo(Principal.system("image-tracker"));

    kit.stop(actor, Wait.TIMEOUT);
    assertThat(interrupted.await(Wait.TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    assertThat(troubles.get()).isEmpty();
  }

  @Test
  void thereIsNoTimerUntilAServiceAsks() {
    var actor = BehaviorTestKit.create(tracker(question -> new DigestResponse.Failed("no")));
    actor.runOne();
    assertThat(actor.getAllEffects()).noneMatch(Effect.TimerScheduled.class::isInstance);
    create("web");
    actor.runOne();
    assertThat(actor.getAllEffects()).anyMatch(Effect.TimerScheduled.class::isInstance);
  }

  private Behavior<LoopActor.Message> tracker(DigestSource source) {
    return ImageTrackerActor.create(
        view,
        commands,
        () -> Instant.EPOCH,
        new IdSource(new Random(1)),
        box -> "",
        source,
        troubles::set);
  }

  private void create(String name) {
    var spec =
        Specs.service(name, 1).withImage(name + ".test/app").withLabel(ImageTracking.LABEL, "1h");
    var _ =
        commands.service(
            new ServiceId(name),
            new ServiceCommand.CreateService(spec),
            new Meta(Instant.EPOCH, Principal.system("test"), Cause.command(name, "a test")));
  }
}
