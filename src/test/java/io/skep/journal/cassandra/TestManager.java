package io.skep.journal.cassandra;

import static io.skep.testbed.Wait.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.skep.journal.EventLog;
import io.skep.journal.EventLogContract;
import io.skep.journal.PayloadCipher;
import io.skep.journal.StoredEvent;
import io.skep.testbed.TestSettings;
import io.skep.testbed.Wait;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;

/** A manager with a journal for texts in Cassandra, whose elections the test controls. */
final class TestManager implements EventLogContract.Journal {

  private final ActorSystem system;
  private final FakeElections elections = new FakeElections();
  private final CassandraJournal journal;

  TestManager(CassandraServer server, String keyspace, String node) {
    this(server, keyspace, node, new PlainCipher(1), ConfigFactory.empty());
  }

  TestManager(CassandraServer server, String keyspace, String node, Config further) {
    this(server, keyspace, node, new PlainCipher(1), further);
  }

  TestManager(CassandraServer server, String keyspace, String node, PayloadCipher cipher) {
    this(server, keyspace, node, cipher, ConfigFactory.empty());
  }

  private TestManager(
      CassandraServer server, String keyspace, String node, PayloadCipher cipher, Config further) {
    this.system =
        ActorSystem.create(
            node,
            CassandraConfig.withPluginSettings(
                ConfigFactory.parseString("pekko.log-dead-letters = off")
                    .withFallback(further)
                    .withFallback(in(CassandraSettings.directory()))
                    .withFallback(CassandraSettings.own(server, keyspace))
                    .withFallback(TestSettings.config())
                    .withFallback(ConfigFactory.load())));
    this.journal =
        CassandraJournal.open(
            (ExtendedActorSystem) system, elections, node, cipher, InstantSource.system());
  }

  /** The settings of a manager that keeps its files in this directory. */
  static Config in(Path folder) {
    return ConfigFactory.parseMap(Map.of("skep.raft-journal.dir", folder.toString()));
  }

  CassandraJournal journal() {
    return journal;
  }

  /** Returns why there is no connection to Cassandra. */
  String notConnected() {
    return CassandraJournalExtension.get(system).connectError();
  }

  @Override
  public EventLog log() {
    return journal.log();
  }

  /** Notifies this manager of its election, and waits until it leads. */
  TestManager elected(long term) {
    elections.won(term);
    await("the lead in term " + term)
        .until(
            () ->
                journal.leadership().isReady()
                    && journal.leadership().term() >= term
                    && journal.whenLeading().isDone()
                    && !journal.whenLeading().isCompletedExceptionally());
    return this;
  }

  /** Notifies this manager of its election. */
  void won(long term) {
    elections.won(term);
  }

  /** Notifies this manager that it lost the leadership. */
  void deposed() {
    elections.lost();
  }

  /** Writes events; the result completes when they are stored permanently. */
  CompletableFuture<Void> offer(String entity, long number, String... texts) {
    var events = new ArrayList<Append.Event>();
    for (var text : texts) {
      long at = number + events.size();
      events.add(
          new Append.Event(at, 1_000 + at, "", journal.encryptor().encryptEvent(text, entity, at)));
    }
    var append = new Append(entity, "writer", events, new CompletableFuture<>());
    journal.write(append);
    return append.done();
  }

  void write(String entity, long number, String... texts) {
    Wait.await(offer(entity, number, texts));
  }

  @Override
  public void writeText(String entity, long number, String text) {
    write(entity, number, text);
  }

  @Override
  public void empty(String entity, long toIndex) {
    journal.removePayloads(entity, toIndex).toCompletableFuture().join();
  }

  @Override
  public void emptyEach(String entity, List<Long> indexes) {
    journal.removePayloadsAt(entity, indexes).toCompletableFuture().join();
  }

  List<Object> payloadsOf(String entity) {
    return log().readEntity(entity).stream().map(StoredEvent::payload).toList();
  }

  /** Returns the whole log, as texts. */
  List<String> texts() {
    var texts = new ArrayList<String>();
    while (texts.size() < log().lastIndex()) {
      log().read(texts.size(), 512).forEach(one -> texts.add(one.index() + " " + one.payload()));
    }
    return texts;
  }

  /** Waits until this manager refuses writes because of lost events, and returns its words. */
  String awaitLoss() {
    return await()
        .until(
            () -> journal.whyUnavailable().map(Throwable::getMessage).orElse(""),
            words -> words.contains("has lost"));
  }

  /** Waits until this manager takes writes. */
  void awaitWell() {
    await().until(() -> journal.whyUnavailable().isEmpty() && journal.leadership().isReady());
  }

  void awaitIndex(long index) {
    await().until(() -> log().lastIndex() >= index);
  }

  @Override
  public void close() {
    journal.close();
    elections.close();
    system.terminate();
    await().until(() -> system.getWhenTerminated().toCompletableFuture().isDone());
  }
}
