package io.skep.leader.nodework;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.service.ServiceEvent;
import io.skep.model.Cause;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.spec.ServiceSpec;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentQuestion;
import io.skep.testdata.MemoryLog;
import io.skep.testdata.Specs;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** How a move learns why the new node lacks the image of its task. */
final class EnsuredImageTest {
  private static final ServiceId WEB = new ServiceId("web");
  private static final AgentAnswer NO_IMAGE = new AgentAnswer.Images(List.of());

  private final ServiceSpec spec = Specs.service("web", 1);

  private Optional<ImageDistributor.ImageFailure> ensure(
      Function<AgentQuestion, CompletionStage<Optional<AgentAnswer>>> node, boolean wanted) {
    MemoryLog log = new MemoryLog();
    log.write("service|web", new ServiceEvent.ServiceCreated(spec), Cause.event(0));
    NodeJob job = TestJobs.of(log.view(), (_, question, _) -> node.apply(question));
    return new ImageDistributor(job, job.newClient())
        .ensure(new NodeId("n"), WEB, spec.taskTemplate(), () -> wanted);
  }

  private static CompletionStage<Optional<AgentAnswer>> says(AgentAnswer answer) {
    return CompletableFuture.completedStage(Optional.ofNullable(answer));
  }

  @Test
  void aDaemonThatRestartsIsNotBlamedForAPull() {
    assertThat(ensure(_ -> says(null), true))
        .contains(new ImageDistributor.ImageFailure("it does not answer", false));
  }

  @Test
  void aFailedPullLasts() {
    assertThat(
            ensure(
                question ->
                    says(
                        question instanceof AgentQuestion.PullImage
                            ? new AgentAnswer.Pulled(false)
                            : NO_IMAGE),
                true))
        .hasValueSatisfying(lack -> assertThat(lack.permanent()).isTrue());
  }

  @Test
  void aPullWhoseAnswerIsLateOrLostIsAskedForAgain() {
    AtomicInteger pulls = new AtomicInteger();

    assertThat(
            ensure(
                question ->
                    question instanceof AgentQuestion.PullImage
                        ? says(pulls.incrementAndGet() < 10 ? null : new AgentAnswer.Pulled(true))
                        : says(NO_IMAGE),
                true))
        .isEmpty();
  }

  @Test
  void aCancelDoesNotWaitForThePull() {
    assertThat(
            ensure(
                question ->
                    question instanceof AgentQuestion.PullImage
                        ? new CompletableFuture<>()
                        : says(NO_IMAGE),
                false))
        .contains(new ImageDistributor.ImageFailure("it was cancelled", false));
  }
}
