package io.skep.multijvm;

import static io.skep.testbed.Wait.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.journal.cassandra.CassandraCluster;
import io.skep.journal.cassandra.CassandraCluster.Access;
import io.skep.testbed.CassandraHost;
import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineHost;
import io.skep.testbed.Lan;
import io.skep.testbed.Ran;
import io.skep.testbed.SkepDaemon;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A swarm of hosts on one LAN, made by the stock {@code docker} command. A member is found by its
 * name, or by its number in the order of the names.
 */
final class Swarm implements AutoCloseable {

  /** The timeout of requests, which faults may leave without an answer. */
  static final Duration LIMIT = Duration.ofSeconds(20);

  /** The size of each member's disk in memory; with 0 its state is on the machine's disk. */
  private static final int STATE_MEGABYTES = Integer.getInteger("skep.state-megabytes", 256);

  private final Member.Kind kind;
  private final String keyspace;
  private final String cassandra;
  private final Lan lan = Lan.start();
  private final Map<String, Member> members = new ConcurrentSkipListMap<>();
  private final Optional<CassandraCluster> cluster;
  private int stateMegabytes = STATE_MEGABYTES;
  private List<String> settings = List.of();

  private Swarm(Member.Kind kind, Function<Lan, Optional<CassandraCluster>> cassandraCluster) {
    this.kind = kind;
    this.keyspace = CassandraHost.keyspace();
    this.cluster = cassandraCluster.apply(lan);
    this.cassandra =
        kind == Member.Kind.CASSANDRA && cluster.isEmpty() ? CassandraHost.shared().plug(lan) : "";
  }

  /**
   * Starts the hosts, m1 to mN and w1 to wN, and the swarm of them, with these lines of settings.
   */
  static Swarm start(Member.Kind kind, int managers, int workers, String... settings) {
    Swarm swarm = new Swarm(kind, lan -> Optional.empty());
    swarm.settings = List.of(settings);
    return start(swarm, managers, workers);
  }

  /**
   * Starts one manager and workers, named PREFIX0 and so on, with these lines of settings. Their
   * data directories are on the machine's disk, where a test can read them.
   */
  static Swarm start(String prefix, int count, String... settings) {
    Swarm swarm = new Swarm(Member.Kind.SKEP, lan -> Optional.empty());
    swarm.stateMegabytes = 0;
    swarm.settings = List.of(settings);
    return swarm.form(IntStream.range(0, count).mapToObj(i -> prefix + i).toList(), 1);
  }

  /** Starts only the LAN, for a caller that boots the hosts and forms the swarm step by step. */
  static Swarm withoutHosts(Member.Kind kind) {
    return new Swarm(kind, lan -> Optional.empty());
  }

  /** Starts the hosts only, for a test that chooses how their daemons start. */
  static Swarm ofHosts(Member.Kind kind, String... names) {
    Swarm swarm = new Swarm(kind, lan -> Optional.empty());
    swarm.stateMegabytes = 0;
    Stream.of(names).forEach(name -> swarm.members.put(name, swarm.prepare(name)));
    return swarm;
  }

  /**
   * The same as {@link #start} with the events in Cassandra nodes of its own, which ask for TLS and
   * a password.
   */
  static Swarm onCassandraCluster(int nodes, int managers, int workers) {
    return onCassandraCluster(nodes, Access.TLS_AND_PASSWORD, managers, workers);
  }

  static Swarm onCassandraCluster(int nodes, Access access, int managers, int workers) {
    Swarm swarm =
        new Swarm(
            Member.Kind.CASSANDRA, lan -> Optional.of(CassandraCluster.on(lan, nodes, access)));
    return start(swarm, managers, workers);
  }

  private static Swarm start(Swarm swarm, int managers, int workers) {
    return swarm.form(
        Stream.concat(
                IntStream.rangeClosed(1, managers).mapToObj(i -> "m" + i),
                IntStream.rangeClosed(1, workers).mapToObj(i -> "w" + i))
            .toList(),
        managers);
  }

  private Swarm form(List<String> names, int managers) {
    try {
      names.forEach(lan::address); // so that addresses follow the order of the names
      together(names, this::boot);
      init();
      for (int i = 1; i < names.size(); i++) {
        join(names.get(i), i < managers ? "manager" : "worker", members().getFirst());
      }
      return this;
    } catch (RuntimeException | Error e) {
      Evidence.keep(this, List.of()).forEach(System.out::println);
      close();
      throw e;
    }
  }

  /** Creates the swarm on the first member. */
  void init() {
    docker(0).ok("swarm", "init", "--advertise-addr", host(0).address());
  }

  /** Starts a further host that is in no swarm yet. */
  Member boot(String name) {
    Member member = prepare(name);
    members.put(name, member);
    if (kind.isSkep()) {
      member.start();
    }
    return member;
  }

  private Member prepare(String name) {
    return switch (kind) {
      case SKEP -> SkepMember.prepare(lan, name, stateMegabytes, this::options);
      case CASSANDRA -> SkepMember.prepare(lan, name, stateMegabytes, this::cassandraOptions);
      case DOCKER -> DockerMember.start(lan, name, stateMegabytes);
    };
  }

  private String[] options(EngineHost host) {
    try {
      return settings.isEmpty()
          ? new String[0]
          : new String[] {
            "--config", "" + Files.write(host.folder().resolve("skep.conf"), settings)
          };
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String[] cassandraOptions(EngineHost host) {
    return cluster
        .map(nodes -> CassandraHost.options(host, keyspace, nodes.settings(keyspace)))
        .orElseGet(() -> CassandraHost.options(host, cassandra, keyspace));
  }

  /** Lets a host join; returns once a manager shows it ready. */
  void join(String name, String role, Member through) {
    docker(member(name)).join(docker(through), role, joinArguments(name, through));
  }

  /** Makes a host a worker, through the first member. */
  void join(int number) {
    join(host(number).name(), "worker", members().getFirst());
  }

  /** Runs {@code docker swarm join} on a host, whatever comes of it. */
  Ran askToJoin(String name, String token, Member through) {
    return docker(member(name)).askToJoin(token, joinArguments(name, through));
  }

  private String[] joinArguments(String name, Member through) {
    return new String[] {
      "--advertise-addr", member(name).host().address(), through.host().address() + ":2377"
    };
  }

  /** Forgets a host that is to be in the swarm no more, and ends it. */
  void discard(String name) {
    members.remove(name).close();
  }

  Member.Kind kind() {
    return kind;
  }

  /** The Cassandra nodes of this swarm alone; empty if it has none or uses the shared one. */
  Optional<CassandraCluster> cluster() {
    return cluster;
  }

  String keyspace() {
    return keyspace;
  }

  Lan lan() {
    return lan;
  }

  List<Member> members() {
    return List.copyOf(members.values());
  }

  List<Member> managers() {
    return members.values().stream().filter(member -> member.name().startsWith("m")).toList();
  }

  List<Member> workers() {
    return members.values().stream().filter(member -> member.name().startsWith("w")).toList();
  }

  Member member(String name) {
    return members.get(name);
  }

  EngineHost host(int number) {
    return hosts().get(number);
  }

  List<EngineHost> hosts() {
    return members.values().stream().map(Member::host).toList();
  }

  SkepDaemon daemon(int number) {
    return daemons().get(number);
  }

  List<SkepDaemon> daemons() {
    return members.values().stream().map(member -> ((SkepMember) member).daemon()).toList();
  }

  /** Runs a shell script on a host. */
  Ran run(int number, String script) {
    return members().get(number).shell(script);
  }

  DockerCli docker(int number) {
    return docker(members().get(number));
  }

  DockerCli docker(Member member) {
    return new DockerCli(member.api());
  }

  Api api(Member member) {
    return new Api(member.api(), LIMIT);
  }

  /** All nodes, as one manager shows them. */
  List<Node> nodes(Member asked) throws IOException {
    List<Node> nodes = new ArrayList<>();
    for (JsonNode node : api(asked).get("/nodes").ok()) {
      nodes.add(new Node(node));
    }
    return nodes;
  }

  /** One node, as one manager shows it. */
  Optional<Node> node(Member asked, String host) throws IOException {
    return nodes(asked).stream().filter(node -> node.host().equals(host)).findFirst();
  }

  /** The manager that a living one shows as the leader, once there is one that is alive. */
  Member leader() {
    return await("a leader").until(this::leaderNow, Optional::isPresent).orElseThrow();
  }

  private Optional<Member> leaderNow() {
    for (Member asked : managers()) {
      if (asked.isAlive()) {
        try {
          Optional<Member> leader =
              nodes(asked).stream()
                  .filter(Node::isLeader)
                  .map(node -> members.get(node.host()))
                  .filter(Member::isAlive)
                  .findFirst();
          if (leader.isPresent()) {
            return leader;
          }
        } catch (IOException e) {
          // This one cannot say; the next may.
        }
      }
    }
    return Optional.empty();
  }

  /** The managers that do not lead. */
  List<Member> followers() {
    Member leader = leader();
    return managers().stream().filter(member -> !member.equals(leader)).toList();
  }

  /** Ends every fault: all links, all hosts, all processes. */
  void heal() {
    lan.heal();
    Databases.heal(this);
    each(
        member -> {
          if (member.host().isOff()) {
            member.powerOn();
            return;
          }
          member.resume();
          if (member.host().engineProcess().isEmpty()) {
            member.host().startEngine();
          }
          if (!member.isAlive()) {
            member.start();
          }
        });
  }

  /** Does something with all members at the same time. */
  void each(Consumer<Member> action) {
    together(members(), action);
  }

  private static <T> void together(List<T> items, Consumer<T> action) {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<?>> all = new ArrayList<>();
      for (T item : items) {
        all.add(threads.submit(() -> action.accept(item)));
      }
      for (Future<?> one : all) {
        one.get();
      }
    } catch (InterruptedException | java.util.concurrent.ExecutionException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void close() {
    each(Member::close);
    cluster.ifPresent(CassandraCluster::close);
    lan.close();
  }
}
