package io.skep.api.whatif;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import io.skep.api.http.ApiException;
import io.skep.journal.JournalUnavailableException;
import io.skep.model.Failures;
import io.skep.model.limit.Limit;
import io.skep.model.limit.Limits;
import io.skep.whatif.Changes;
import io.skep.whatif.RecordedTime;
import io.skep.whatif.Report;
import io.skep.whatif.TooManyEventsException;
import io.skep.whatif.WhatIf;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.NotUsed;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running what-if simulation, on its own thread. Only one runs at a time, so that simulations
 * take at most one CPU and a bounded amount of memory from the manager.
 */
final class WhatIfWork {
  private static final Logger LOG = LoggerFactory.getLogger(WhatIfWork.class);
  private static final Semaphore ONE = new Semaphore(1);

  private static final long PAUSE_MILLIS = 500;
  private static final JsonMapper JSON =
      JsonMapper.builder()
          .addModule(new JavaTimeModule())
          .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
          .build();

  private final Duration longest;
  private final long deadline;
  private final CompletableFuture<Report> report;
  private volatile int percent;
  private volatile boolean unwanted;

  private WhatIfWork(RecordedTime time, Changes changes, Limits limits) {
    longest = Duration.ofSeconds(limits.most(Limit.WHAT_IF_TIME));
    deadline = System.nanoTime() + longest.toNanos();
    report =
        CompletableFuture.supplyAsync(
                () -> WhatIf.answer(time, changes, limits, this::reached),
                work -> Thread.ofPlatform().daemon().name("what-if").start(work))
            .whenComplete((done, failure) -> ONE.release());
  }

  /** Starts a simulation; throws {@link ApiException} 429 if another one is running. */
  static WhatIfWork start(RecordedTime time, Changes changes, Limits limits) {
    if (!ONE.tryAcquire()) {
      throw new ApiException(
          429, "another what-if is being answered by this manager; try again when it is done");
    }
    return new WhatIfWork(time, changes, limits);
  }

  private void reached(int next) {
    percent = next;
    if (unwanted) {
      throw new CancellationException("the client has disconnected");
    }
    if (System.nanoTime() - deadline > 0) {
      throw new ApiException(
          503,
          "not done after %d seconds, at %d %% (expected: a shorter time; see the setting %s)"
              .formatted(longest.toSeconds(), next, Limit.WHAT_IF_TIME.setting()));
    }
  }

  /** Returns server-sent events with progress and result. Ending the stream cancels the run. */
  Source<ByteString, NotUsed> progress() {
    return Source.unfoldAsync(
            false,
            (Boolean over) -> over ? CompletableFuture.completedStage(Optional.empty()) : next())
        .watchTermination(
            (nothing, end) -> {
              end.whenComplete((done, failure) -> unwanted = true);
              return nothing;
            });
  }

  private CompletionStage<Optional<Pair<Boolean, ByteString>>> next() {
    return report
        .thenApply(Optional::of)
        .completeOnTimeout(Optional.empty(), PAUSE_MILLIS, TimeUnit.MILLISECONDS)
        .handle(
            (done, failure) -> {
              if (failure != null) {
                return Optional.of(Pair.create(true, event("error", words(failure))));
              }
              return Optional.of(
                  done.map(found -> Pair.create(true, event("report", found)))
                      .orElseGet(() -> Pair.create(false, event("percent", percent))));
            });
  }

  private static String words(Throwable failure) {
    Throwable cause = Failures.unwrap(failure);
    return switch (cause) {
      case ApiException late -> late.words();
      case TooManyEventsException many -> String.valueOf(many.getMessage());
      case JournalUnavailableException unread -> String.valueOf(unread.getMessage());
      default -> {
        LOG.error("a what-if failed", cause);
        yield "failed: " + cause;
      }
    };
  }

  private static ByteString event(String name, Object value) {
    try {
      return ByteString.fromString(
          "data: " + JSON.writeValueAsString(Map.of(name, value)) + "\n\n");
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("no JSON form: " + value, e);
    }
  }
}
