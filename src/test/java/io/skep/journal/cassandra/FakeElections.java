package io.skep.journal.cassandra;

import io.skep.journal.EventListener;
import io.skep.journal.EventLog;
import io.skep.journal.JournalUnavailableException;
import io.skep.journal.PayloadCipher;
import io.skep.journal.StoredEvent;
import io.skep.journal.SwarmJournal;
import io.skep.journal.TermOpened;
import io.skep.raft.Leadership;
import io.skep.raft.LeadershipNotifier;
import io.skep.raft.Managers;
import java.lang.reflect.Proxy;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Elections that are controlled by the test: it decides which managers are notified. */
final class FakeElections implements SwarmJournal {
  private final LeadershipNotifier signals = new LeadershipNotifier();

  void won(long term) {
    signals.becomeLeader(term);
  }

  void lost() {
    signals.loseLeadership();
  }

  @Override
  public EventLog log() {
    return new Founding();
  }

  @Override
  public PayloadCipher cipher() {
    throw new UnsupportedOperationException("these elections have no key");
  }

  @Override
  public Leadership leadership() {
    return signals;
  }

  @Override
  public Managers managers() {
    return (Managers)
        Proxy.newProxyInstance(
            Managers.class.getClassLoader(),
            new Class<?>[] {Managers.class},
            (self, method, arguments) -> {
              if (method.getName().equals("members")) {
                return List.of();
              }
              throw new UnsupportedOperationException("these elections have no members");
            });
  }

  @Override
  public Optional<JournalUnavailableException> whyUnavailable() {
    return Optional.empty();
  }

  @Override
  public CompletionStage<OptionalLong> lastIndexIfLeader() {
    return CompletableFuture.completedStage(
        signals.isReady() ? OptionalLong.of(1) : OptionalLong.empty());
  }

  @Override
  public CompletionStage<?> removePayloads(String persistenceId, long toIndex) {
    throw new UnsupportedOperationException("these elections have no events");
  }

  @Override
  public CompletionStage<?> removePayloadsAt(String persistenceId, List<Long> indexes) {
    throw new UnsupportedOperationException("these elections have no events");
  }

  @Override
  public void close() {
    signals.close();
  }

  /** The part of a group's log that a candidate reads. */
  private static final class Founding implements EventLog {
    private final StoredEvent first =
        StoredEvent.of(
            1, 1, Instant.ofEpochMilli(1), TermOpened.PERSISTENCE_ID, 1, new TermOpened(1, "m1"));

    @Override
    public long lastIndex() {
      return 1;
    }

    @Override
    public List<StoredEvent> read(long afterIndex, int limit) {
      return afterIndex == 0 ? List.of(first) : List.of();
    }

    @Override
    public Optional<StoredEvent> get(long index) {
      return index == 1 ? Optional.of(first) : Optional.empty();
    }

    @Override
    public List<StoredEvent> readEntity(String persistenceId) {
      return List.of();
    }

    @Override
    public Subscription subscribe(long afterIndex, EventListener listener) {
      return () -> {};
    }
  }
}
