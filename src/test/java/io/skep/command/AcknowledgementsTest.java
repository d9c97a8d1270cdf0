package io.skep.command;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.command.Acknowledgements.Limits;
import io.skep.entity.CommandResult;
import io.skep.entity.subscription.SubscriptionCommand.Acknowledge;
import io.skep.model.SubscriptionId;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** Many acknowledgements become few events, and the last one is always among them. */
final class AcknowledgementsTest {
  private static final SubscriptionId CI = new SubscriptionId("ci");
  private static final Duration PAUSE = Duration.ofMillis(50);
  private static final Duration NEVER = Duration.ofDays(1);

  private final List<Long> written = new CopyOnWriteArrayList<>();

  @Test
  void manyAreWrittenTogether() {
    Acknowledgements acknowledgements = new Acknowledgements(new Limits(PAUSE, 10, 1_000, NEVER));
    for (long index = 101; index <= 200; index++) {
      take(acknowledgements, new Acknowledge(index, false));
    }
    take(acknowledgements, new Acknowledge(150, false));

    assertThat(acknowledgements.highestUnwritten(CI)).isEqualTo(200);
    await().until(() -> acknowledgements.highestUnwritten(CI) == 0);
    assertThat(written.getLast()).isEqualTo(200);
    assertThat(written).hasSizeLessThan(5);
  }

  @Test
  void aSingleOneIsWrittenWhenItIsOld() {
    Acknowledgements acknowledgements =
        new Acknowledgements(new Limits(PAUSE, 10, 1_000, PAUSE.multipliedBy(2)));
    take(acknowledgements, new Acknowledge(7, false));

    assertThat(written).isEmpty();
    await().until(() -> written.equals(List.of(7L)));
  }

  @Test
  void aLongWayIsWrittenHoweverFewTheyAre() {
    Acknowledgements acknowledgements = new Acknowledgements(new Limits(PAUSE, 10, 1_000, NEVER));
    take(acknowledgements, new Acknowledge(7, false));
    take(acknowledgements, new Acknowledge(1_007, false));

    await().until(() -> written.equals(List.of(1_007L)));
  }

  @Test
  void whoStopsHasAllWrittenAtOnce() {
    Acknowledgements acknowledgements = new Acknowledgements(new Limits(NEVER, 10, 1_000, NEVER));
    take(acknowledgements, new Acknowledge(0, true));
    take(acknowledgements, new Acknowledge(7, false));
    take(acknowledgements, new Acknowledge(0, true));
    take(acknowledgements, new Acknowledge(0, true));

    assertThat(written).containsExactly(7L);
  }

  private void take(Acknowledgements acknowledgements, Acknowledge received) {
    assertThat(acknowledgements.acknowledge(CI, received, this::write)).isCompleted();
  }

  private CompletableFuture<CommandResult> write(Acknowledge acknowledge) {
    written.add(acknowledge.index());
    return CompletableFuture.completedFuture(new CommandResult.Done(true));
  }
}
