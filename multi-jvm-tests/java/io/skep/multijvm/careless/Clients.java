package io.skep.multijvm.careless;

import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Writes rows to every task of the owner's database, also during the steps, and watches for two
 * databases on one volume.
 */
final class Clients implements AutoCloseable {
  private static final int INTERVAL_MILLIS = 150;

  private final Ledger ledger;
  private final ScheduledExecutorService timer;
  private final Map<Container, Session> sessions = new ConcurrentHashMap<>();
  private final AtomicInteger lastRow = new AtomicInteger();
  private volatile Optional<String> secondWriter = Optional.empty();

  Clients(Swarm swarm, Ledger ledger) {
    this.ledger = ledger;
    timer = Executors.newScheduledThreadPool(swarm.hosts().size());
    for (Host host : swarm.hosts()) {
      var _ =
          timer.scheduleWithFixedDelay(
              () -> visit(host), 0, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  /** Returns the connection to a task's database; empty until the database accepts one. */
  Optional<Session> session(Container container) {
    return Optional.ofNullable(sessions.get(container)).filter(Session::isReady);
  }

  /** Names two containers that were seen to run on one volume. */
  Optional<String> secondWriter() {
    return secondWriter;
  }

  private void visit(Host host) {
    try {
      List<Container> running = host.databases();
      noteSecondWriter(running);
      sessions.values().removeIf(session -> !session.isOpen());
      running.stream().filter(Container::isTask).forEach(this::write);
    } catch (UncheckedIOException e) {
      // A fault has hit the engine or the database. The next visit connects again.
    }
  }

  private void noteSecondWriter(List<Container> running) {
    Map<String, Container> byVolume = new HashMap<>();
    for (Container one : running) {
      Container other = byVolume.put(one.volume(), one);
      if (other != null) {
        secondWriter =
            Optional.of(
                "%s and %s ran on volume %s of %s"
                    .formatted(one.name(), other.name(), one.volume(), one.host()));
      }
    }
  }

  private void write(Container container) {
    Session session = sessions.computeIfAbsent(container, Session::new);
    if (session.isReady() && container.team().equals(StackFile.OWNER)) {
      int row = lastRow.incrementAndGet();
      session.insert(row);
      ledger.acknowledge(row, session.database());
    }
  }

  @Override
  public void close() {
    timer.close();
    sessions.values().forEach(Session::close);
  }
}
