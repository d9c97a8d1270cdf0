package io.skep.audit.output;

import io.skep.model.ServiceId;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentQuestion;
import io.skep.protocol.AgentQuestions;
import io.skep.protocol.TaskOutput;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Fetches the last log lines of failed tasks from their nodes, for one leader term, and adds them
 * to the service's stored record ({@link KeptOutput}). Each service with failing tasks gets a
 * thread, which writes at most once a second and skips failures too old to be stored. Thread-safe.
 */
final class OutputCollector {
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(15);
  private static final Duration FETCH_INTERVAL = Duration.ofSeconds(1);

  /** Enough for nodes to connect to a new leader. A node that was down is asked on its return. */
  private static final int MAX_RETRIES = 30;

  private final OutputStore store;
  private final AgentQuestions agents;
  private final Predicate<ServiceId> isEnabled;
  private final Consumer<ServiceId> onChange;
  private final Consumer<Throwable> onFailure;

  /** The failures whose output is to be fetched, newest first, with the attempts so far. */
  private final Map<ServiceId, NavigableMap<Failure, Integer>> pending = new HashMap<>();

  private boolean stopped;

  OutputCollector(
      OutputStore store,
      AgentQuestions agents,
      Predicate<ServiceId> isEnabled,
      Consumer<ServiceId> onChange,
      Consumer<Throwable> onFailure) {
    this.store = store;
    this.agents = agents;
    this.isEnabled = isEnabled;
    this.onChange = onChange;
    this.onFailure = onFailure;
  }

  /** Queues a failure for fetching; does not block. */
  synchronized void add(ServiceId service, Failure failure) {
    NavigableMap<Failure, Integer> failures = pending.get(service);
    if (failures == null) {
      failures = new TreeMap<>(Failure.NEWEST_FIRST);
      pending.put(service, failures);
      Thread.ofVirtual()
          .name("last-output")
          .uncaughtExceptionHandler((thread, error) -> onFailure.accept(error))
          .start(() -> collect(service));
    }
    failures.put(failure, 0);
    // Drop the second oldest, because the oldest may be the first failure of a crash loop.
    if (failures.size() > KeptOutput.MAX_LATEST + 1) {
      failures.remove(failures.lowerKey(failures.lastKey()));
    }
  }

  synchronized void stop() {
    stopped = true;
  }

  private void collect(ServiceId service) {
    for (List<Failure> failures = nextBatch(service);
        !failures.isEmpty();
        failures = nextBatch(service)) {
      KeptOutput stored = store.read(service).filter(_ -> isEnabled.test(service)).orElse(null);
      Map<Failure, CompletableFuture<Optional<TaskOutput>>> requests = new HashMap<>();
      failures.stream()
          .filter(failure -> stored != null && stored.lacksOutputOf(failure))
          .forEach(failure -> requests.put(failure, fetch(failure)));
      NavigableMap<Failure, TaskOutput> responses = new TreeMap<>(Failure.NEWEST_FIRST.reversed());
      requests.forEach(
          (failure, response) -> response.join().ifPresent(it -> responses.put(failure, it)));
      save(service, responses);
      finishAttempt(
          service,
          failures,
          failure -> !requests.containsKey(failure) || responses.containsKey(failure));
      LockSupport.parkNanos(requests.isEmpty() ? 0 : FETCH_INTERVAL.toNanos());
    }
  }

  private CompletableFuture<Optional<TaskOutput>> fetch(Failure failure) {
    return agents
        .ask(
            failure.node(),
            new AgentQuestion.ReadOutput(failure.task(), failure.name()),
            RESPONSE_TIMEOUT)
        .thenApply(
            response ->
                response.orElse(null) instanceof AgentAnswer.Output(TaskOutput output)
                    ? Optional.ofNullable(output)
                    : Optional.<TaskOutput>empty())
        .toCompletableFuture();
  }

  private void save(ServiceId service, Map<Failure, TaskOutput> oldestFirst) {
    if (!oldestFirst.isEmpty()
        && isEnabled.test(service)
        && store.update(service, stored -> withOutputs(stored, oldestFirst))) {
      onChange.accept(service);
    }
  }

  private static KeptOutput withOutputs(KeptOutput before, Map<Failure, TaskOutput> oldestFirst) {
    KeptOutput stored = before;
    for (Map.Entry<Failure, TaskOutput> each : oldestFirst.entrySet()) {
      stored = stored.with(each.getKey(), each.getValue());
    }
    return stored;
  }

  /** Whether a failure up to the given time is still waiting for its first attempt. */
  synchronized boolean isFetching(ServiceId service, Instant until) {
    NavigableMap<Failure, Integer> failures = pending.get(service);
    return failures != null
        && failures.entrySet().stream()
            .anyMatch(each -> each.getValue() == 0 && !each.getKey().time().isAfter(until));
  }

  private synchronized List<Failure> nextBatch(ServiceId service) {
    NavigableMap<Failure, Integer> failures = pending.get(service);
    if (stopped || failures == null || failures.isEmpty()) {
      pending.remove(service);
      return List.of();
    }
    return List.copyOf(failures.keySet());
  }

  private synchronized void finishAttempt(
      ServiceId service, List<Failure> attempted, Predicate<Failure> done) {
    NavigableMap<Failure, Integer> failures = Objects.requireNonNull(pending.get(service));
    for (Failure failure : attempted) {
      Integer attempts = failures.remove(failure);
      if (attempts != null && attempts < MAX_RETRIES && !done.test(failure)) {
        failures.put(failure, attempts + 1);
      }
    }
  }
}
