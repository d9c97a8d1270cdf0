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
import io.skep.whatif.RecordedPeriod;
import io.skep.whatif.Report;
import io.skep.whatif.TooManyEventsException;
import io.skep.whatif.WhatIf;
import io.skep.whatif.WhatIfChanges;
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
 * A running what-if simulation, which replays recorded history with hypothetical changes on its own
 * thread. Only one runs at a time, to take at most one CPU and bounded memory from the manager.
 */
final class WhatIfRun {
  private static final Logger LOG = LoggerFactory.getLogger(WhatIfRun.class);
  private static final Semaphore RUN_PERMIT = new Semaphore(1);
  private static final long PROGRESS_INTERVAL_MILLIS = 500;
  private static final JsonMapper JSON =
      JsonMapper.builder()
          .addModule(new JavaTimeModule())
          .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
          .build();

  private final Duration timeout;
  private final long deadlineNanos;
  private final CompletableFuture<Report> report;
  private volatile int percent;
  private volatile boolean cancelled;

  private WhatIfRun(RecordedPeriod history, WhatIfChanges changes, Limits limits) {
    timeout = Duration.ofSeconds(limits.max(Limit.WHAT_IF_TIME));
    deadlineNanos = System.nanoTime() + timeout.toNanos();
    report =
        CompletableFuture.supplyAsync(
                () -> WhatIf.analyze(history, changes, limits, this::onProgress),
                work -> Thread.ofPlatform().daemon().name("what-if").start(work))
            .whenComplete((done, failure) -> RUN_PERMIT.release());
  }

  /** Starts a simulation; throws {@link ApiException} 429 if another one is running. */
  static WhatIfRun start(RecordedPeriod history, WhatIfChanges changes, Limits limits) {
    if (!RUN_PERMIT.tryAcquire()) {
      throw new ApiException(
          429, "another what-if is being answered by this manager; try again when it is done");
    }
    return new WhatIfRun(history, changes, limits);
  }

  private void onProgress(int newPercent) {
    percent = newPercent;
    if (cancelled) {
      throw new CancellationException("the client has disconnected");
    }
    if (System.nanoTime() - deadlineNanos > 0) {
      throw new ApiException(
          503,
          "not done after %d seconds, at %d %% (expected: a shorter time; see the setting %s)"
              .formatted(timeout.toSeconds(), newPercent, Limit.WHAT_IF_TIME.setting()));
    }
  }

  /** Returns server-sent events with progress and result. Ending the stream cancels the run. */
  Source<ByteString, NotUsed> progress() {
    return Source.unfoldAsync(
            false,
            (Boolean finished) ->
                finished ? CompletableFuture.completedStage(Optional.empty()) : nextEvent())
        .watchTermination(
            (notUsed, end) -> {
              end.whenComplete((done, failure) -> cancelled = true);
              return notUsed;
            });
  }

  private CompletionStage<Optional<Pair<Boolean, ByteString>>> nextEvent() {
    return report
        .thenApply(Optional::of)
        .completeOnTimeout(Optional.empty(), PROGRESS_INTERVAL_MILLIS, TimeUnit.MILLISECONDS)
        .handle(
            (done, failure) -> {
              if (failure != null) {
                return Optional.of(Pair.create(true, event("error", errorMessage(failure))));
              }
              return Optional.of(
                  done.map(found -> Pair.create(true, event("report", found)))
                      .orElseGet(() -> Pair.create(false, event("percent", percent))));
            });
  }

  private static String errorMessage(Throwable failure) {
    Throwable cause = Failures.unwrap(failure);
    return switch (cause) {
      case ApiException apiError -> apiError.message();
      case TooManyEventsException tooMany -> String.valueOf(tooMany.getMessage());
      case JournalUnavailableException unavailable -> String.valueOf(unavailable.getMessage());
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
