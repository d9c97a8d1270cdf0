package io.skep.api.whatif;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.api.http.ApiException;
import io.skep.model.limit.Limit;
import io.skep.model.limit.Limits;
import io.skep.simulation.Simulation;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.testdata.Seeds;
import io.skep.whatif.RecordedPeriod;
import io.skep.whatif.WhatIfChanges;
import java.time.Instant;
import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** One question is answered at a time, and only while somebody waits for the answer. */
final class WhatIfRunTest {
  private final ActorTestKit kit = ActorTestKit.create();

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  @Test
  void theNextQuestionIsAnsweredOnceTheClientOfTheFirstIsGone() {
    CountDownLatch refused = new CountDownLatch(1);
    AtomicLong read = new AtomicLong();
    WhatIfRun first =
        WhatIfRun.start(time(endless(refused, read)), WhatIfChanges.NONE, Limits.DEFAULT);
    assertThatThrownBy(
            () ->
                WhatIfRun.start(
                    time(Collections.emptyIterator()), WhatIfChanges.NONE, Limits.DEFAULT))
        .isInstanceOf(ApiException.class)
        .hasMessageContaining("another what-if is being answered");

    first.progress().runWith(Sink.cancelled(), kit.system());
    refused.countDown();
    await()
        .ignoreException(ApiException.class)
        .until(
            () ->
                WhatIfRun.start(
                        time(Collections.emptyIterator()), WhatIfChanges.NONE, Limits.DEFAULT)
                    != null);
    assertThat(read.get()).isBetween(1L, Limits.DEFAULT.max(Limit.WHAT_IF_EVENTS) - 1);
  }

  private static RecordedPeriod time(Iterator<LoggedEvent> events) {
    return new RecordedPeriod(SwarmView.empty(), Instant.EPOCH, Instant.now(), events);
  }

  /** Returns events that never end, once the latch is open. */
  private static Iterator<LoggedEvent> endless(CountDownLatch open, AtomicLong read) {
    Simulation swarm = new Simulation(Seeds.generator(1));
    swarm.join("n1", 1, Map.of());
    LoggedEvent event = swarm.commands().log().getFirst();
    return LongStream.iterate(1, index -> index + 1)
        .peek(
            index -> {
              try {
                open.await();
              } catch (InterruptedException e) {
                throw new IllegalStateException(e);
              }
              read.set(index);
            })
        .mapToObj(index -> new LoggedEvent(index, event.persistenceId(), event.recorded()))
        .iterator();
  }
}
