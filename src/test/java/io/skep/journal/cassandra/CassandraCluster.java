package io.skep.journal.cassandra;

import static io.skep.testbed.Wait.await;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.ssl.ProgrammaticSslEngineFactory;
import io.skep.testbed.CassandraHost;
import io.skep.testbed.FreePorts;
import io.skep.testbed.Lan;
import io.skep.testbed.NetworkNamespace;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Real Cassandra nodes that form a cluster, each a {@link CassandraServer}. It needs no test around
 * it, so benchmarks can use it too. The caller must close it.
 */
public final class CassandraCluster implements AutoCloseable {

  /** What the nodes ask of a client. */
  public enum Access {
    OPEN,
    TLS_AND_PASSWORD
  }

  private final List<CassandraNode> places;
  private final List<Process> namespaces;
  private final Optional<ClusterSecrets> secrets;
  private final List<CassandraServer> nodes = new ArrayList<>();

  private CassandraCluster(List<CassandraNode> places, List<Process> namespaces, Access access) {
    this.places = places;
    this.namespaces = namespaces;
    this.secrets =
        access == Access.OPEN
            ? Optional.empty()
            : Optional.of(new ClusterSecrets(places.getFirst().all()));
  }

  /** Starts nodes of one datacenter at 127.0.0.1, 127.0.0.2 and so on. */
  public static CassandraCluster onLoopback(int count, Access access) {
    return onLoopback(Collections.nCopies(count, CassandraNode.DATACENTER), access);
  }

  /** The same with one node for each entry, in the datacenter of that name. */
  public static CassandraCluster onLoopback(List<String> datacenters, Access access) {
    var all = IntStream.rangeClosed(1, datacenters.size()).mapToObj(i -> "127.0.0." + i).toList();
    var places = places(all, datacenters, FreePorts.next(), FreePorts.next());
    return new CassandraCluster(places, List.of(), access).started();
  }

  /** Starts nodes of one datacenter, each a host of a LAN with the {@link #name} of its number. */
  public static CassandraCluster on(Lan lan, int count, Access access) {
    var names = IntStream.range(0, count).mapToObj(CassandraCluster::name).toList();
    var namespaces = names.stream().map(name -> CassandraHost.namespaceOn(lan, name)).toList();
    var all = names.stream().map(lan::address).toList();
    var places = places(all, Collections.nCopies(count, CassandraNode.DATACENTER), 9042, 7000);
    return new CassandraCluster(places, namespaces, access).started();
  }

  /** What a LAN calls a node; they are counted from 0. */
  public static String name(int node) {
    return CassandraHost.NAME + node;
  }

  public List<CassandraServer> nodes() {
    return List.copyOf(nodes);
  }

  /** The lines of settings for a manager, with a replica on each node of the first datacenter. */
  public List<String> settings(String keyspace) {
    var datacenter = places.getFirst().datacenter();
    var local = places.stream().filter(each -> each.datacenter().equals(datacenter)).toList();
    var contacts =
        local.stream()
            .map(each -> '"' + each.contactPoint() + '"')
            .collect(Collectors.joining(","));
    var lines = new ArrayList<String>();
    lines.add("skep.journal = cassandra");
    lines.add("skep.cassandra.contact-points = [" + contacts + "]");
    lines.add("skep.cassandra.datacenter = " + datacenter);
    lines.add("skep.cassandra.keyspace = " + keyspace);
    lines.add("skep.cassandra.create-schema = on");
    lines.add("skep.cassandra.replication-factor = " + local.size());
    secrets.ifPresent(own -> lines.addAll(own.ofManager()));
    return lines;
  }

  /** Resumes the paused nodes, starts the dead ones, and waits until each sees all others. */
  public void heal() {
    nodes.stream().filter(CassandraServer::isAlive).forEach(CassandraServer::resume);
    nodes.stream().filter(node -> !node.isAlive()).forEach(CassandraServer::launch);
    nodes.forEach(CassandraServer::awaitListening);
    await("all Cassandra nodes to see each other")
        .until(() -> IntStream.range(0, nodes.size()).allMatch(this::seesAll));
  }

  /** Takes what the nodes have written up to one moment as all that is on their disks. */
  public void markSynced() {
    nodes.forEach(CassandraServer::pause);
    try {
      nodes.forEach(CassandraServer::copyDisk);
    } finally {
      nodes.forEach(CassandraServer::resume);
    }
  }

  /** Kills all nodes, and starts them again without what they wrote since {@link #markSynced}. */
  public void loseUnsyncedTail() {
    nodes.forEach(CassandraServer::kill);
    nodes.forEach(CassandraServer::losePower);
    heal();
  }

  /** Gives a node a trusted certificate for another address, from its next start on. */
  void certifyAs(int node, String address) {
    secrets.orElseThrow().certify(List.of(places.get(node).address()), List.of(address));
  }

  /**
   * Runs statements as the superuser, until all have succeeded; they must bear repetition. Each
   * waits until all nodes have its schema, as the driver waits only 10 s and then goes on.
   */
  public void administer(String... statements) {
    asSuperuser(
        "Cassandra to execute " + List.of(statements),
        session -> {
          for (var statement : statements) {
            session.execute(statement);
            await("the Cassandra nodes to agree on the schema")
                .until(session::checkSchemaAgreement);
          }
        });
  }

  /**
   * Waits until each of three nodes in one datacenter gets answers from all. After a cut, a node
   * can count as up while its connections still wait to retransmit.
   */
  public void awaitAllAnswer() {
    var read =
        SimpleStatement.newInstance("SELECT * FROM system_distributed.view_build_status LIMIT 1")
            .setConsistencyLevel(ConsistencyLevel.ALL);
    asSuperuser(
        "each Cassandra node to read from all",
        session ->
            session
                .getMetadata()
                .getNodes()
                .values()
                .forEach(node -> session.execute(read.setNode(node))));
  }

  private void asSuperuser(String awaited, Consumer<CqlSession> action) {
    Callable<Boolean> attempt =
        () -> {
          try (var session = superuser()) {
            action.accept(session);
            return true;
          }
        };
    // The superuser is created a moment after the nodes listen.
    Runnable work = () -> await(awaited).ignoreException(DriverException.class).until(attempt);
    CompletableFuture.runAsync(work, nearby()).join();
  }

  @Override
  public void close() {
    nodes.forEach(CassandraServer::close);
    namespaces.forEach(Process::destroy);
    secrets.ifPresent(ClusterSecrets::close);
  }

  private CassandraCluster started() {
    try {
      for (int i = 0; i < places.size(); i++) {
        var place = places.get(i);
        nodes.add(
            CassandraServer.prepared(
                namespaces.isEmpty() ? List.of() : CassandraServer.enter(namespaces.get(i).pid()),
                place,
                secrets.map(own -> own.ofNode(place.address(), places.size())).orElse("")));
      }
      heal();
      if (secrets.isPresent()) {
        administer(
            "CREATE ROLE IF NOT EXISTS %s WITH LOGIN = true AND PASSWORD = '%s'"
                .formatted(ClusterSecrets.ROLE, ClusterSecrets.PASSWORD),
            "GRANT CREATE ON ALL KEYSPACES TO " + ClusterSecrets.ROLE,
            "GRANT SELECT ON ALL KEYSPACES TO " + ClusterSecrets.ROLE,
            "GRANT SELECT ON system_views.settings TO " + ClusterSecrets.ROLE,
            "GRANT MODIFY ON ALL KEYSPACES TO " + ClusterSecrets.ROLE);
      }
      return this;
    } catch (RuntimeException e) {
      nodes.stream().filter(CassandraServer::isAlive).forEach(node -> e.addSuppressed(tail(node)));
      close();
      throw e;
    }
  }

  private static Throwable tail(CassandraServer node) {
    var log = node.log();
    return new IllegalStateException(log.substring(Math.max(0, log.length() - 3_000)));
  }

  private boolean seesAll(int node) {
    var log = nodes.get(node).log();
    return places.stream()
        .filter(other -> !other.equals(places.get(node)))
        .map(other -> other.address() + ":" + other.storage() + " is now ")
        .allMatch(news -> log.lastIndexOf(news + "UP") > log.lastIndexOf(news + "DOWN"));
  }

  /** Runs work on a thread that reaches the nodes, as do the threads that it starts. */
  private Executor nearby() {
    if (namespaces.isEmpty()) {
      return Runnable::run;
    }
    var first = new NetworkNamespace(Path.of("/proc/" + namespaces.getFirst().pid() + "/ns/net"));
    return work -> first.thread("cassandra-admin", work).start();
  }

  private CqlSession superuser() throws IOException {
    var first = places.getFirst();
    var builder =
        CqlSession.builder()
            .withLocalDatacenter(first.datacenter())
            .withConfigLoader(
                DriverConfigLoader.programmaticBuilder()
                    .withStringList(
                        DefaultDriverOption.CONTACT_POINTS, List.of(first.contactPoint()))
                    .withDuration(DefaultDriverOption.REQUEST_TIMEOUT, Duration.ofMinutes(1))
                    .withBoolean(DefaultDriverOption.METADATA_SCHEMA_ENABLED, false)
                    .withInt(DefaultDriverOption.NETTY_IO_SHUTDOWN_QUIET_PERIOD, 0)
                    .withInt(DefaultDriverOption.NETTY_ADMIN_SHUTDOWN_QUIET_PERIOD, 0)
                    .build());
    if (secrets.isPresent()) {
      var tls = new TlsFiles(Optional.of(secrets.get().trust()), Optional.empty(), false);
      builder
          .withAuthCredentials("cassandra", "cassandra")
          .withSslEngineFactory(new ProgrammaticSslEngineFactory(tls.context()));
    }
    return builder.build();
  }

  private static List<CassandraNode> places(
      List<String> all, List<String> datacenters, int port, int storage) {
    return IntStream.range(0, all.size())
        .mapToObj(i -> new CassandraNode(all.get(i), datacenters.get(i), port, storage, all))
        .toList();
  }
}
