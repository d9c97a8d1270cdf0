package io.skep.journal.raft;

import static io.skep.testbed.Wait.await;

import io.skep.journal.PayloadKey;
import io.skep.journal.StoredEvent;
import io.skep.journal.Texts;
import io.skep.raft.GroupConfig;
import io.skep.raft.GroupConfig.Start;
import io.skep.raft.Isolation;
import io.skep.raft.Relay;
import io.skep.raft.ThrowAwayCertificates;
import io.skep.testbed.FreePorts;
import io.skep.testbed.Wait;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Managers in one process, each with its own directory and loopback port. */
public final class TestManagers implements AutoCloseable {
  /** A leader steps down after twice this time, so it outlasts a stall of the JVM for 4 seconds. */
  public static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(3);

  private static final PayloadKey KEY = PayloadKey.of(new byte[PayloadKey.BYTES]);

  private final Path dir;
  private final Map<String, Path> places;
  private final RaftJournalConfig.Limits limits;
  private final ThrowAwayCertificates certificates = ThrowAwayCertificates.create();
  private final Isolation isolation = new Isolation();
  private final Map<String, Integer> ports = new TreeMap<>();
  private final Map<String, Relay> relays = new TreeMap<>();
  private final Map<String, RaftJournal> running = new TreeMap<>();

  public TestManagers(Path dir, long checkpointBytes) {
    this(dir, checkpointBytes, 0, Map.of());
  }

  /**
   * Creates managers that keep a reserve of free space on their disks.
   *
   * @param places directories of managers that are not below {@code dir}
   */
  TestManagers(Path dir, long checkpointBytes, long minFreeBytes, Map<String, Path> places) {
    this(dir, checkpointBytes, minFreeBytes, places, ELECTION_TIMEOUT);
  }

  private TestManagers(
      Path dir,
      long checkpointBytes,
      long minFreeBytes,
      Map<String, Path> places,
      Duration electionTimeout) {
    this.places = places;
    this.dir = dir;
    this.limits =
        new RaftJournalConfig.Limits(
            electionTimeout, 1 << 20, 64L << 20, checkpointBytes, minFreeBytes);
  }

  /** Creates managers with such long election timeouts that none expires within a test. */
  public static TestManagers patient(Path dir) {
    return new TestManagers(dir, 1 << 20, 0, Map.of(), Wait.TIMEOUT.multipliedBy(2));
  }

  /** Starts managers with these names as one group; the first one creates it. */
  public TestManagers with(String... names) throws IOException {
    start(names[0], Start.FOUND);
    for (int at = 1; at < names.length; at++) {
      join(names[at]);
    }
    return this;
  }

  /** Starts a manager and adds it to the group. */
  public void join(String name) throws IOException {
    start(name, Start.JOIN);
    await(leader().managers().add(name, address(name)));
  }

  public RaftJournal start(String name, Start how) throws IOException {
    var bind = new InetSocketAddress(InetAddress.getLoopbackAddress(), port(name));
    var listen = new GroupConfig.Listen(bind, address(name), certificates.of(name, isolation));
    var config =
        RaftJournalConfig.standalone(places.getOrDefault(name, dir.resolve(name)), name, limits)
            .withListen(listen, how)
            .withKey(KEY);
    var journal = RaftJournal.open(config, new Texts());
    running.put(name, journal);
    return journal;
  }

  public String address(String name) throws IOException {
    var relay = relays.get(name);
    if (relay == null) {
      relay = Relay.to(port(name));
      relays.put(name, relay);
    }
    return "127.0.0.1:" + relay.port();
  }

  /** Moves a manager to another address; the old one does not respond any more. */
  public void move(String name) throws IOException {
    refuse(name);
    relays.remove(name);
    address(name);
  }

  /** Gives a new manager the address of a stopped one. */
  public void settle(String name, String dead) throws IOException {
    relays.put(name, Objects.requireNonNull(relays.get(dead)));
    ports.put(name, port(dead));
  }

  /** Isolates a manager from all others, in both directions. */
  public void cutOff(String name) {
    isolation.cutOff(name);
    relays.values().forEach(Relay::breakAll);
  }

  /**
   * Makes a manager appear to the others like a killed process: no connections, and a closed port.
   */
  public void vanish(String name) {
    isolation.cutOff(name);
    refuse(name);
    breakConnections();
  }

  /**
   * Makes the others ignore a manager's messages, as if it was removed, while its connections stay
   * open.
   */
  public void silence(String name) {
    isolation.silence(name);
  }

  /** Closes a manager's port to the others; it can still send messages to them. */
  public void refuse(String name) {
    Objects.requireNonNull(relays.get(name)).close();
  }

  /** Closes all connections; new ones can be made. */
  public void breakConnections() {
    relays.values().forEach(Relay::breakAll);
  }

  /** Closes the connections of one manager; new ones can be made. */
  public void breakConnectionsOf(String name) {
    Objects.requireNonNull(relays.get(name)).breakAll();
  }

  public void heal() {
    isolation.heal();
  }

  int port(String name) {
    return ports.computeIfAbsent(name, added -> FreePorts.next());
  }

  public RaftJournal get(String name) {
    var journal = running.get(name);
    if (journal == null) {
      throw new IllegalArgumentException(name + " does not run (expected: " + running.keySet());
    }
    return journal;
  }

  public List<String> names() {
    return List.copyOf(running.keySet());
  }

  /** Stops a manager. */
  public void stop(String name) {
    get(name).close();
    running.remove(name);
  }

  /** Waits for a leader that accepts writes, and returns it. */
  public RaftJournal leader() {
    return get(leaderName());
  }

  public String leaderName() {
    return Wait.await()
        .until(
            () ->
                names().stream()
                    .filter(name -> get(name).leadership().isReady())
                    .reduce(
                        (one, other) ->
                            get(one).leadership().term() > get(other).leadership().term()
                                ? one
                                : other)
                    .orElse(""),
            name -> !name.isEmpty());
  }

  public String follower() {
    var leader = leaderName();
    return names().stream().filter(name -> !name.equals(leader)).findFirst().orElseThrow();
  }

  /** Writes one event to a manager; the result completes when the log has it. */
  static CompletableFuture<OperationResult> offer(
      RaftJournal journal, String entity, long number, String text) {
    var body = new EventBody(1_000 + number, "", journal.encryptEvent(text, entity, number));
    return journal.write(new Operation.WriteEvents(entity, number, "writer", List.of(body)));
  }

  /** Writes events to the leader and waits for them. */
  public void writeAll(String entity, long from, long to) {
    writeAll(entity, from, to, "");
  }

  public void writeAll(String entity, long from, long to, String padding) {
    var journal = leader();
    var offered = new java.util.ArrayList<CompletableFuture<OperationResult>>();
    for (long number = from; number <= to; number++) {
      offered.add(offer(journal, entity, number, entity + "-" + number + padding));
    }
    offered.forEach(Wait::await);
  }

  /** Waits until all running managers have applied the leader's log. */
  public void awaitSame() {
    Wait.await()
        .until(
            () ->
                names().stream().map(name -> get(name).log().lastIndex()).distinct().count() == 1);
  }

  public static List<Object> payloadsOf(RaftJournal journal, String entity) {
    return journal.log().readEntity(entity).stream().map(StoredEvent::payload).toList();
  }

  @Override
  public void close() {
    // In parallel, as Ratis always takes two seconds to stop its threads.
    CompletableFuture.allOf(
            running.values().stream()
                .map(each -> CompletableFuture.runAsync(each::close, Thread::startVirtualThread))
                .toArray(CompletableFuture[]::new))
        .join();
    running.clear();
    relays.values().forEach(Relay::close);
  }
}
