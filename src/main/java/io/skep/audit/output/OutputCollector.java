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
 * Fetches the output of failed tasks from their nodes, for the duration of one leader term. Each
 * service with failing tasks gets a thread, which writes at most once a second and skips failures
 * that are too old to be stored. Thread-safe.
 */
final class OutputCollector {
  private static final Duration ANSWER = Duration.ofSeconds(15);
  private static final Duration PAUSE = Duration.ofSeconds(1);

  /** Enough for nodes to connect to a new leader. A node that was down is retried on its return. */
  private static final int ATTEMPTS = 30;

  private final OutputStore store;
  private final AgentQuestions agents;
  private final Predicate<ServiceId> allowed;
  private final Consumer<ServiceId> changed;
  private final Consumer<Throwable> failed;

  /** The failures whose output is to be fetched, newest first, with the attempts so far. */
  private final Map<ServiceId, NavigableMap<Failure, Integer>> waiting = new HashMap<>();

  private boolean ended;

  OutputCollector(
      OutputStore store,
      AgentQuestions agents,
      Predicate<ServiceId> allowed,
      Consumer<ServiceId> changed,
      Consumer<Throwable> failed) {
    this.store = store;
    this.agents = agents;
    this.allowed = allowed;
    this.changed = changed;
    this.failed = failed;
  }

  /** Queues a failure for fetching; does not block. */
  synchronized void add(ServiceId service, Failure failure) {
    NavigableMap<Failure, Integer> due = waiting.get(service);
    if (due == null) {
      due = new TreeMap<>(Failure.NEWEST_FIRST);
      waiting.put(service, due);
      Thread.ofVirtual()
          .name("last-output")
          .uncaughtExceptionHandler((thread, why) -> failed.accept(why))
          .start(() -> collect(service));
    }
    due.put(failure, 0);
    if (due.size() > KeptOutput.LATEST + 1) {
      due.remove(due.lowerKey(due.lastKey())); // Keeps the oldest, which may begin a series.
    }
  }

  synchronized void end() {
    ended = true;
  }

  private void collect(ServiceId service) {
    for (List<Failure> due = next(service); !due.isEmpty(); due = next(service)) {
      KeptOutput kept = store.read(service).filter(_ -> allowed.test(service)).orElse(null);
      Map<Failure, CompletableFuture<Optional<TaskOutput>>> asked = new HashMap<>();
      due.stream()
          .filter(failure -> kept != null && kept.lacks(failure))
          .forEach(failure -> asked.put(failure, ask(failure)));
      NavigableMap<Failure, TaskOutput> answered = new TreeMap<>(Failure.NEWEST_FIRST.reversed());
      asked.forEach((failure, answer) -> answer.join().ifPresent(it -> answered.put(failure, it)));
      keep(service, answered);
      settle(service, due, failure -> !asked.containsKey(failure) || answered.containsKey(failure));
      LockSupport.parkNanos(asked.isEmpty() ? 0 : PAUSE.toNanos());
    }
  }

  private CompletableFuture<Optional<TaskOutput>> ask(Failure failure) {
    return agents
        .ask(failure.node(), new AgentQuestion.ReadOutput(failure.task(), failure.name()), ANSWER)
        .thenApply(
            answer ->
                answer.orElse(null) instanceof AgentAnswer.Output(TaskOutput output)
                    ? Optional.ofNullable(output)
                    : Optional.<TaskOutput>empty())
        .toCompletableFuture();
  }

  private void keep(ServiceId service, Map<Failure, TaskOutput> oldestFirst) {
    if (!oldestFirst.isEmpty()
        && allowed.test(service)
        && store.change(service, kept -> with(kept, oldestFirst))) {
      changed.accept(service);
    }
  }

  private static KeptOutput with(KeptOutput before, Map<Failure, TaskOutput> oldestFirst) {
    KeptOutput kept = before;
    for (Map.Entry<Failure, TaskOutput> each : oldestFirst.entrySet()) {
      kept = kept.with(each.getKey(), each.getValue());
    }
    return kept;
  }

  /** Whether a failure up to the given time is still waiting for its first attempt. */
  synchronized boolean isFetching(ServiceId service, Instant until) {
    NavigableMap<Failure, Integer> due = waiting.get(service);
    return due != null
        && due.entrySet().stream()
            .anyMatch(each -> each.getValue() == 0 && !each.getKey().time().isAfter(until));
  }

  private synchronized List<Failure> next(ServiceId service) {
    NavigableMap<Failure, Integer> due = waiting.get(service);
    if (ended || due == null || due.isEmpty()) {
      waiting.remove(service);
      return List.of();
    }
    return List.copyOf(due.keySet());
  }

  private synchronized void settle(
      ServiceId service, List<Failure> tried, Predicate<Failure> done) {
    NavigableMap<Failure, Integer> due = Objects.requireNonNull(waiting.get(service));
    for (Failure failure : tried) {
      Integer attempts = due.remove(failure);
      if (attempts != null && attempts < ATTEMPTS && !done.test(failure)) {
        due.put(failure, attempts + 1);
      }
    }
  }
}
