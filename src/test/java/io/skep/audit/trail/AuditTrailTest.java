package io.skep.audit.trail;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.cql.Row;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.skep.entity.cluster.Branch;
import io.skep.entity.cluster.ClusterCommand;
import io.skep.entity.cluster.ClusterEvent;
import io.skep.entity.payload.PayloadCommand;
import io.skep.entity.retention.HistoryRemoved;
import io.skep.journal.EventListener;
import io.skep.journal.EventLog;
import io.skep.journal.StoredEvent;
import io.skep.journal.cassandra.CassandraConfig;
import io.skep.journal.cassandra.CassandraServer;
import io.skep.journal.cassandra.CassandraSessions;
import io.skep.journal.cassandra.CassandraSettings;
import io.skep.model.Cause;
import io.skep.model.ClusterId;
import io.skep.model.ConfigId;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.model.Sealed;
import io.skep.model.SealedBytes;
import io.skep.model.SecretId;
import io.skep.model.spec.PayloadSpec;
import io.skep.model.spec.node.TlsInfo;
import io.skep.simulation.InMemoryCommands;
import io.skep.simulation.InMemoryLog;
import io.skep.state.DerivedStates;
import io.skep.state.LiveView;
import io.skep.testdata.Specs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each event of the log gets to the tables of a real Cassandra, whatever happens to either. */
@Tag("cassandra")
@Tag("exhaustive")
final class AuditTrailTest {
  private static final String DAY = "2026-12-21";
  private static final Instant NOON = Instant.parse(DAY + "T12:00:00Z");
  private static final Principal ALICE = Principal.user("alice", 1000);

  private static CassandraServer server;

  private final LiveView view = new LiveView();
  private final InMemoryCommands commands = new InMemoryCommands(view);
  private final Config settings =
      CassandraSettings.own(server, CassandraSettings.keyspace())
          .withFallback(ConfigFactory.load());
  private final CassandraConfig cassandra = CassandraConfig.of(settings).withLongTimeout();
  private final List<String> awaited = new CopyOnWriteArrayList<>();
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();
  private final AuditTrail trail = trail();
  private CqlSession session;

  @BeforeAll
  static void startCassandra() {
    server = CassandraServer.ofItsOwn();
  }

  @AfterAll
  static void stopCassandra() {
    if (server != null) {
      server.close();
    }
  }

  @BeforeEach
  void connect() throws IOException {
    session = CassandraSessions.open(cassandra).toCompletableFuture().join();
    session.setSchemaMetadataEnabled(false); // Reloading it takes a second for each statement.
    // As a release has left it.
    TrailSchema.statements(new AuditTrailConfig(cassandra, Optional.empty(), true)).stream()
        .filter(statement -> !statement.contains(".audit_log"))
        .forEach(session::execute);
  }

  @AfterEach
  void stop() {
    trail.stop();
    session.close();
    assertThat(failures).isEmpty();
  }

  @Test
  void anEventIsFoundByItsObjectPrincipalAndDay() {
    byte[] password = "hunter2".getBytes(StandardCharsets.UTF_8);
    Principal elsewhere = ALICE.viaManager(new NodeId("0123456789abcdefghijklmno"));
    commands.secret(
        new SecretId("s1"),
        new PayloadCommand.CreatePayload(spec("db-password"), new SealedBytes(password)),
        new Meta(NOON, elsewhere, Cause.command("r-7", "POST /secrets/create")));
    write("follows", NOON, Cause.event(1));
    lead(trail);
    awaitRows(2);

    Row row = one("SELECT * FROM %s.audit_by_object WHERE kind = 'secret' AND id = 's1'");
    assertThat(row.getLong("log_index")).isEqualTo(1);
    assertThat(row.getInstant("time")).isEqualTo(NOON);
    assertThat(row.getString("name")).isEqualTo("db-password");
    assertThat(row.getString("principal")).isEqualTo("user:alice(1000)");
    assertThat(row.getString("type")).isEqualTo("secret-created");
    assertThat(row.getString("summary")).isEqualTo("alice created secret db-password");
    assertThat(row.getString("event"))
        .contains("\"db-password\"")
        .doesNotContain("hunter2", Base64.getEncoder().encodeToString(password));
    assertThat(
            rows(
                "SELECT * FROM %s.audit_by_principal WHERE principal = 'user:alice(1000)'"
                    + " AND month = '2026-12'"))
        .extracting(each -> each.getString("request"))
        .as("the second event followed from the first")
        .containsExactly("r-7", "r-7");
  }

  @Test
  void theNextLeaderGoesOnWhereTheTablesEnd() {
    writeMany(150);
    lead(trail);
    awaitRows(150);
    long written = one("SELECT WRITETIME(summary) AS at FROM %s.audit_by_day").getLong("at");
    await().until(() -> progress() == 150);
    trail.stop();
    writeMany(100);

    AuditTrail next = trail();
    lead(next);
    awaitRows(250);
    next.stop();
    assertThat(one("SELECT WRITETIME(summary) AS at FROM %s.audit_by_day").getLong("at"))
        .as("not written again")
        .isEqualTo(written);
  }

  @Test
  void eventsOfAnOutageFollow() {
    writeMany(1);
    lead(trail);
    awaitRows(1);
    server.kill();
    writeMany(200);
    assertThat(view.current().index()).as("nobody waits for Cassandra").isEqualTo(201);
    server.start();
    awaitRows(201);
  }

  /** A drill has every event of the real swarm's trail, so it once took that for its own. */
  @Test
  void aDrillLeavesTheTablesOfTheRealSwarmAlone() {
    Meta meta = new Meta(NOON, ALICE, Cause.command("r", "test"));
    Sealed sealed = new Sealed("x");
    commands.cluster(
        new ClusterCommand.InitializeSwarm(
            new ClusterEvent.SwarmInitialized(
                new ClusterId("swarm"),
                Specs.swarm("real"),
                new TlsInfo("a", "b", "c"),
                sealed,
                sealed,
                sealed,
                null,
                24,
                4789)),
        meta);
    lead(trail);
    await().until(() -> progress() == 1);
    trail.stop();

    commands.cluster(new ClusterCommand.StartBranch(new Branch("drill", 1, true)), meta);
    new TrailWriter(
            new AuditTrailConfig(cassandra, Optional.empty(), true),
            new InMemoryLog(commands),
            view,
            InstantSource.fixed(NOON),
            why -> why.ifPresent(awaited::add))
        .run();
    awaitRows(1);
  }

  /** Also one that was restored from an export, as its log differs from some event on. */
  @Test
  void theTablesOfAnotherSwarmAreLeftAlone() {
    writeMany(2);
    lead(trail);
    await().until(() -> progress() == 2);
    trail.stop();

    LiveView others = new LiveView();
    InMemoryCommands another = new InMemoryCommands(others);
    for (int i = 0; i < 3; i++) {
      create(another, "other" + i, NOON.plusSeconds(i + 100), Cause.command("r", "test"));
    }
    new TrailWriter(
            new AuditTrailConfig(cassandra, Optional.empty(), true),
            new InMemoryLog(another),
            others,
            InstantSource.fixed(NOON),
            why -> why.ifPresent(awaited::add))
        .run();
    awaitRows(2);
    assertThat(awaited).last().asString().contains("has that of another swarm");
  }

  @Test
  void rowsLiveAsLongAsIsLeftOfTheirAge() {
    write("too-old", NOON.minus(Duration.ofHours(2)), Cause.command("r", "test"));
    write("old", NOON.minus(Duration.ofMinutes(30)), Cause.command("r", "test"));
    AuditTrail limited = trail(Optional.of(Duration.ofHours(1)));
    lead(limited);
    await().until(() -> progress() == 2);
    limited.stop();
    List<Row> rows = rows("SELECT name, TTL(summary) AS left FROM %s.audit_by_day");
    assertThat(rows).extracting(row -> row.getString("name")).containsExactly("old");
    assertThat(rows.getFirst().getInt("left")).isBetween(1_600, 1_800);
  }

  /** Cassandra 5 refuses such a row by default, which stopped the trail for good. */
  @Test
  void aRowThatWouldExpireAfter2038IsKept() {
    writeMany(2);
    AuditTrail limited = trail(Optional.of(Duration.ofDays(19 * 365)));
    lead(limited);
    awaitRows(2);
    limited.stop();
    assertThat(one("SELECT TTL(summary) AS left FROM %s.audit_by_day").isNull("left")).isTrue();
  }

  @Test
  void theKeyspaceOfAReleaseIsWrittenAsItIsAndGetsItsHistoryInTheBoundedTableLater() {
    writeMany(70);
    var untouched =
        CassandraConfig.of(
            ConfigFactory.parseString("skep.cassandra.create-schema = off").withFallback(settings));
    AuditTrail before =
        trail(new AuditTrailConfig(untouched.withLongTimeout(), Optional.empty(), true));
    lead(before);
    await().until(() -> progress() == 70);
    before.stop();

    writeMany(5);
    lead(trail);
    awaitRows(75);
    awaitFound("day = '" + DAY + "'", 75);
    awaitFound("principal = 'user:alice(1000)' AND month = '2026-12'", 75);
    awaitFound("name = 'c3' AND id = 'c3' AND request = 'r3' AND type = 'config-created'", 1);
  }

  @Test
  void withoutWideTablesNoPartitionOutgrowsItsLimit() {
    writeMany((int) TrailTables.EVENTS_PER_PARTITION + 10);
    AuditTrail bounded = trail(new AuditTrailConfig(cassandra, Optional.empty(), false));
    lead(bounded);
    awaitFound("part = 1", 11);
    awaitFound("part = 0", (int) TrailTables.EVENTS_PER_PARTITION - 1);
    bounded.stop();
    assertThat(rows("SELECT log_index FROM %s.audit_by_day")).isEmpty();
  }

  /** The trail may be turned on when the log has lost some of its content already. */
  @Test
  void eventsWithoutContentAreLeftOut() {
    writeMany(2);
    commands.recordRetention(
        new HistoryRemoved(1, NOON, 0, 1, DerivedStates.extract(view.current())),
        new Meta(NOON, Principal.system("retention"), Cause.command("r", "retention")));
    AuditTrail late =
        new AuditTrail(
            new AuditTrailConfig(cassandra, Optional.empty(), true),
            new TrimmedLog(new InMemoryLog(commands)),
            view,
            InstantSource.fixed(NOON));
    lead(late);
    await().until(() -> progress() == 3);
    late.stop();
    assertThat(rows("SELECT log_index FROM %s.audit_by_day"))
        .extracting(row -> row.getLong("log_index"))
        .containsExactly(2L, 3L);
  }

  /** A log whose first event has lost its content. */
  private record TrimmedLog(EventLog log) implements EventLog {
    @Override
    public long lastIndex() {
      return log.lastIndex();
    }

    @Override
    public List<StoredEvent> read(long afterIndex, int limit) {
      return log.read(afterIndex, limit).stream().map(TrimmedLog::trim).toList();
    }

    @Override
    public Optional<StoredEvent> get(long index) {
      return log.get(index).map(TrimmedLog::trim);
    }

    @Override
    public List<StoredEvent> readEntity(String persistenceId) {
      return log.readEntity(persistenceId).stream().map(TrimmedLog::trim).toList();
    }

    @Override
    public Subscription subscribe(long afterIndex, EventListener listener) {
      return log.subscribe(afterIndex, listener);
    }

    private static StoredEvent trim(StoredEvent event) {
      return event.index() == 1 ? event.emptied(new byte[32]) : event;
    }
  }

  private AuditTrail trail() {
    return trail(Optional.empty());
  }

  private AuditTrail trail(Optional<Duration> ttl) {
    return trail(new AuditTrailConfig(cassandra, ttl, true));
  }

  private AuditTrail trail(AuditTrailConfig config) {
    return new AuditTrail(config, new InMemoryLog(commands), view, InstantSource.fixed(NOON));
  }

  /** Waits until the table has the events from 1 to this one, and no others. */
  private void awaitRows(int count) {
    await()
        .ignoreException(DriverException.class)
        .untilAsserted(
            () ->
                assertThat(rows("SELECT log_index FROM %s.audit_by_day WHERE day = '" + DAY + "'"))
                    .extracting(row -> row.getLong("log_index"))
                    .containsExactlyElementsOf(LongStream.rangeClosed(1, count).boxed().toList()));
  }

  private void awaitFound(String condition, int count) {
    await()
        .ignoreException(DriverException.class)
        .until(
            () -> rows("SELECT log_index FROM %s.audit_log WHERE " + condition).size(),
            found -> found == count);
  }

  private long progress() {
    return rows("SELECT log_index FROM %s.audit_progress").stream()
        .mapToLong(row -> row.getLong("log_index"))
        .sum();
  }

  private Row one(String query) {
    return rows(query).getFirst();
  }

  private List<Row> rows(String query) {
    return session.execute(query.formatted(cassandra.keyspace())).all();
  }

  private void writeMany(int count) {
    for (int i = 0; i < count; i++) {
      int number = commands.size();
      write("c" + number, NOON.plusMillis(number), Cause.command("r" + number, "test"));
    }
  }

  private void write(String name, Instant time, Cause cause) {
    create(commands, name, time, cause);
  }

  private static void create(InMemoryCommands commands, String name, Instant time, Cause cause) {
    assertThat(
            commands.config(
                new ConfigId(name),
                new PayloadCommand.CreatePayload(spec(name), new SealedBytes(new byte[] {1})),
                new Meta(time, ALICE, cause)))
        .isCompleted();
  }

  private static PayloadSpec spec(String name) {
    return new PayloadSpec(name, Map.of(), null, null);
  }

  private void lead(AuditTrail writer) {
    writer.start(why -> why.ifPresent(awaited::add), failures::add);
  }
}
