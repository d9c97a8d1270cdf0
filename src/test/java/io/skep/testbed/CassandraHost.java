package io.skep.testbed;

import io.skep.journal.cassandra.CassandraServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A real Cassandra in its own network namespace, for daemons on test hosts. It is either linked to
 * a single host or a member of a LAN. It is started once per JVM; each swarm gets its own keyspace.
 *
 * <p>Without a JDK 17 the tests that need it are skipped, with a message.
 */
public final class CassandraHost {

  /** Its name on a LAN, for {@link Lan#isolate} and similar methods. */
  public static final String NAME = "cassandra";

  private static final String CABLE = "10.203.0.";
  private static final AtomicInteger KEYSPACES = new AtomicInteger();

  private static @Nullable CassandraHost shared;

  private final Process namespace;
  private final CassandraServer server;

  private CassandraHost(Process namespace, CassandraServer server) {
    this.namespace = namespace;
    this.server = server;
  }

  /** Returns the instance of this JVM. The first call starts it, which takes some 15 seconds. */
  public static synchronized CassandraHost shared() {
    CassandraHost running = shared;
    if (running == null) {
      running = start();
      shared = running;
    }
    return running;
  }

  private static CassandraHost start() {
    Process namespace = namespace();
    return new CassandraHost(namespace, CassandraServer.inside(namespace.pid()));
  }

  /**
   * Adds a network namespace without a server to a LAN.
   *
   * @return a process in it; the namespace ends with that process and all others in it
   */
  public static Process namespaceOn(Lan lan, String name) {
    Process namespace = namespace();
    lan.plug(name, namespace.pid());
    return namespace;
  }

  private static Process namespace() {
    try {
      // The namespace ends together with this JVM, when its standard input is closed.
      Process namespace =
          new ProcessBuilder(
                  "unshare",
                  "--net",
                  "sh",
                  "-c",
                  "ip link set lo up; echo ready; exec cat >/dev/null")
              .redirectErrorStream(true)
              .start();
      String first = namespace.inputReader(StandardCharsets.UTF_8).readLine();
      if (!"ready".equals(first)) {
        throw new IllegalStateException("no namespace for Cassandra: " + first);
      }
      return namespace;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the server; tests that pause or kill it must start it again. */
  public CassandraServer server() {
    return server;
  }

  /** Returns a new keyspace. */
  public static String keyspace() {
    return "swarm" + KEYSPACES.incrementAndGet();
  }

  /**
   * Connects a host that is on no LAN; replaces the previous link. Returns the address of the
   * server.
   */
  public String link(EngineHost host) {
    unlink();
    ip("link", "add", "eth0", "type", "veth", "peer", "name", NAME, "netns", "" + host.init());
    ip("addr", "add", CABLE + "1/24", "dev", "eth0");
    ip("link", "set", "eth0", "up");
    String far = "ip addr add " + CABLE + "2/24 dev " + NAME + " && ip link set " + NAME + " up";
    Ran.of(host.inside(List.of("sh", "-c", far))).orThrow();
    return CABLE + "1:9042";
  }

  /** Joins a LAN, and leaves the previous one. Returns the address of the server. */
  public String plug(Lan lan) {
    unlink();
    lan.plug(NAME, namespace.pid());
    return lan.address(NAME) + ":9042";
  }

  /**
   * Removes the old network interface, which may still exist for a moment after its peer was
   * deleted.
   */
  private void unlink() {
    Ran.of(inside("ip", "link", "del", "eth0"));
  }

  private void ip(String... arguments) {
    List<String> command = inside("ip");
    command.addAll(List.of(arguments));
    Ran.of(command).orThrow();
  }

  private List<String> inside(String... command) {
    List<String> all =
        new java.util.ArrayList<>(List.of("nsenter", "-t", "" + namespace.pid(), "-n"));
    all.addAll(List.of(command));
    return all;
  }

  /**
   * Returns the options for a daemon whose swarm stores its events here.
   *
   * @param address the result of {@link #link} or {@link #plug}
   */
  public static String[] options(EngineHost host, String address, String keyspace) {
    return options(
        host,
        keyspace,
        """
        skep.journal = cassandra
        skep.cassandra.contact-points = ["%s"]
        skep.cassandra.keyspace = "%s"
        skep.cassandra.create-schema = on
        skep.cassandra.replication-factor = 1
        """
            .formatted(address, keyspace)
            .lines()
            .toList());
  }

  /** Returns the options for a daemon with these lines of settings. */
  public static String[] options(EngineHost host, String keyspace, List<String> settings) {
    try {
      Path config = Files.write(host.folder().resolve(keyspace + ".conf"), settings);
      return new String[] {"--config", config.toString()};
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
