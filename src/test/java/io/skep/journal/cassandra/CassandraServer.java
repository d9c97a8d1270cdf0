package io.skep.journal.cassandra;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.FreePorts;
import io.skep.testbed.Ran;
import io.skep.testbed.Wait;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assumptions;

/**
 * A real Cassandra 5 on loopback, from the artifacts of Maven Central. It runs in a JVM of its own,
 * as it needs a JDK 17.
 *
 * <p>{@link #shared} is started once per JVM for all tests, and stops with it. Tests that stop or
 * pause the server use {@link #ofItsOwn}. Without a JDK 17 the tests are skipped, with a message.
 * {@code -Dskep.test.cassandra=HOST:PORT} uses a running server as the shared one.
 */
public final class CassandraServer implements AutoCloseable {
  private static final Path MODULE = Path.of("deploy/launcher/cassandra/pom.xml").toAbsolutePath();
  private static final Path LIBRARIES = Path.of("target/cassandra-lib").toAbsolutePath();
  private static final Duration START = Duration.ofMinutes(8);
  private static final List<String> EXPORTS =
      List.of(
          "java.base/sun.nio.ch",
          "java.base/jdk.internal.misc",
          "java.base/jdk.internal.ref",
          "java.management.rmi/com.sun.jmx.remote.internal.rmi",
          "java.rmi/sun.rmi.registry",
          "java.rmi/sun.rmi.server");
  private static final List<String> OPENS = List.of("java.base/sun.nio.ch", "java.base/java.io");

  private static @Nullable CassandraServer shared;

  private final Path home;
  private final String contactPoint;
  private final List<String> command;
  private @Nullable Process process;

  private CassandraServer(Path home, String contactPoint, List<String> command) {
    this.home = home;
    this.contactPoint = contactPoint;
    this.command = command;
  }

  /**
   * Starts a server on port 9042 of all addresses of a network namespace; the caller must close it.
   *
   * @param namespace the pid of a process in the namespace, as seen by this JVM
   */
  public static CassandraServer inside(long namespace) {
    return started(enter(namespace), CassandraNode.alone(9042, 7000), "");
  }

  /** Returns the server that all tests share; they must not stop it. */
  public static synchronized CassandraServer shared() {
    var running = shared;
    if (running == null) {
      var given = System.getProperty("skep.test.cassandra");
      running =
          given == null
              ? ofItsOwn()
              : new CassandraServer(
                  Path.of(""), "127.0.0.1:" + given.replaceAll(".*:", ""), List.of());
      shared = running;
    }
    return running;
  }

  /** Starts a server for one test, which must close it. */
  public static CassandraServer ofItsOwn() {
    return ofItsOwn("");
  }

  /** Starts a server with additional lines in {@code cassandra.yaml}. */
  static CassandraServer ofItsOwn(String further) {
    return started(List.of(), CassandraNode.alone(FreePorts.next(), FreePorts.next()), further);
  }

  /** The words that run a command in the network namespace of this process. */
  static List<String> enter(long namespace) {
    return List.of("nsenter", "-t", Long.toString(namespace), "-n");
  }

  private static CassandraServer started(List<String> enter, CassandraNode node, String further) {
    var server = prepared(enter, node, further);
    server.start();
    return server;
  }

  /** Writes the files of a server, without starting it. */
  static CassandraServer prepared(List<String> enter, CassandraNode node, String further) {
    var java = Jdk17.find();
    Assumptions.assumeTrue(
        java.isPresent(),
        "no JDK 17 found (JAVA17_HOME, PATH, /usr/lib/jvm): Cassandra is left out");
    try {
      var home = Files.createTempDirectory("skep-cassandra");
      node.writeFiles(home, further);
      var server =
          new CassandraServer(home, node.contactPoint(), command(enter, java.get(), home, node));
      Runtime.getRuntime().addShutdownHook(new Thread(server::close));
      copyLibraries();
      return server;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Makes the libraries available in a folder, under the name that the launcher looks for. */
  public static void linkLibraries(Path folder) throws IOException {
    copyLibraries();
    try (var jars = Files.newDirectoryStream(LIBRARIES, "cassandra-all-*.jar")) {
      var name = jars.iterator().next().getFileName().toString().replaceAll("-all|\\.jar$", "");
      Files.createSymbolicLink(Files.createDirectories(folder).resolve(name), LIBRARIES);
    }
  }

  /** Returns its address, in the format of {@code skep.cassandra.contact-points}. */
  public String contactPoint() {
    return contactPoint;
  }

  /** Starts the server with its existing data, and waits until it responds. */
  public void start() {
    launch();
    awaitListening();
  }

  /** Starts the process, without waiting for it. */
  void launch() {
    try {
      process =
          new ProcessBuilder(command)
              .directory(home.toFile())
              .redirectErrorStream(true)
              .redirectOutput(home.resolve("server.log").toFile())
              .start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void awaitListening() {
    Wait.await("the start of Cassandra: " + home.resolve("server.log"))
        .failFast(() -> assertThat(isAlive()).withFailMessage(this::log).isTrue())
        .until(this::listens);
  }

  /** Kills the process. What it has written stays, whether or not it was synced. */
  public void kill() {
    var running = process;
    if (running != null) {
      running.destroyForcibly();
      await(running);
    }
  }

  /** Whether its process exists, even if paused. */
  public boolean isAlive() {
    var running = process;
    return running != null && running.isAlive();
  }

  /** Pauses the server: its connections stay open, but it does not respond. */
  public void pause() {
    signal("STOP");
  }

  /** Resumes the server after {@link #pause}. */
  public void resume() {
    signal("CONT");
  }

  /**
   * Takes what the server has written so far as all that is on its disk, for {@link #losePower}.
   */
  public void markSynced() {
    pause();
    try {
      copyDisk();
    } finally {
      resume();
    }
  }

  /** The same for a server that is paused already. */
  void copyDisk() {
    run("rm", "-rf", home + "/synced");
    run("cp", "-a", "--sparse=always", home + "/disk", home + "/synced");
  }

  /**
   * Kills the server and takes back all that it has written since {@link #markSynced}, as a power
   * cut does to a commit log that is synced periodically. The caller starts it again.
   */
  public void losePower() {
    if (!Files.isDirectory(home.resolve("synced"))) {
      throw new IllegalStateException("markSynced was not called");
    }
    kill();
    run("rm", "-rf", home + "/disk");
    run("mv", home + "/synced", home + "/disk");
  }

  /** Sets how the commit log is synced from the next start on: batch or periodic. */
  public void syncCommitLog(String mode) {
    var file = home.resolve("cassandra.yaml");
    var period = mode.equals("periodic") ? "commitlog_sync_period: 10000ms\n" : "";
    try {
      var others = Files.readString(file).replaceAll("(?m)^commitlog_sync.*\n", "");
      Files.writeString(file, others + "commitlog_sync: " + mode + "\n" + period);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** What the server has logged since its last start. */
  public String log() {
    try {
      return new String(Files.readAllBytes(home.resolve("server.log")), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    kill();
    if (!command.isEmpty() && Files.isDirectory(home)) {
      try (var files = Files.walk(home)) {
        for (var file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.deleteIfExists(file);
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private static void run(String... command) {
    Ran.of(START, List.of(command)).orThrow();
  }

  private void signal(String name) {
    var running = process;
    if (running == null) {
      throw new IllegalStateException("not started");
    }
    try {
      await(new ProcessBuilder("kill", "-" + name, String.valueOf(running.pid())).start());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Checks its output, as a server in another namespace cannot be reached from here. */
  private boolean listens() {
    return log().contains("Starting listening for CQL clients");
  }

  private static synchronized void copyLibraries() throws IOException {
    if (Files.isDirectory(LIBRARIES)) {
      return;
    }
    // Copy to a temporary directory and rename it, so that an interrupted run leaves no incomplete
    // one.
    var fresh = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "cassandra-lib");
    var maven =
        new ProcessBuilder(
                "mvn",
                "-q",
                "-B",
                "-f",
                MODULE.toString(),
                "dependency:copy-dependencies",
                "-DincludeScope=runtime",
                "-DoutputDirectory=" + fresh)
            .redirectErrorStream(true)
            .redirectOutput(fresh.resolveSibling("cassandra-lib.log").toFile())
            .start();
    if (await(maven) != 0) {
      throw new IOException("Maven did not copy Cassandra: target/cassandra-lib.log says why");
    }
    Files.move(fresh, LIBRARIES);
  }

  private static List<String> command(
      List<String> enter, Path java, Path home, CassandraNode node) {
    var command = new ArrayList<>(enter);
    command.add(java.toString());
    EXPORTS.forEach(one -> command.addAll(List.of("--add-exports", one + "=ALL-UNNAMED")));
    OPENS.forEach(one -> command.addAll(List.of("--add-opens", one + "=ALL-UNNAMED")));
    command.addAll(
        List.of(
            "-Xms256m",
            "-Xmx768m", // each test leaves a keyspace, and some fifty fill 384 MB
            "-XX:+UseSerialGC",
            // The second compiler pays only in a long run, such as a benchmark.
            "-XX:TieredStopAtLevel=" + Integer.getInteger("skep.test.cassandra-tier", 1),
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-BytecodeVerificationRemote",
            "-Dcassandra.size_recorder_interval=0",
            "-Dcassandra.config=" + home.resolve("cassandra.yaml").toUri(),
            "-Dcassandra-rackdc.properties=" + home.resolve("rackdc.properties").toUri(),
            "-Dlogback.configurationFile=" + home.resolve("logback.xml"),
            "-Dcassandra.storagedir=" + home,
            "-Dcassandra-foreground=true",
            "-Dcassandra.skip_wait_for_gossip_to_settle=0",
            "-Dcassandra.ring_delay_ms=" + node.patienceMillis(),
            "-Dcassandra.superuser_setup_delay_ms=" + node.patienceMillis(),
            "-cp",
            LIBRARIES + "/*",
            "org.apache.cassandra.service.CassandraDaemon"));
    return List.copyOf(command);
  }

  private static int await(Process process) {
    try {
      if (!process.waitFor(10, TimeUnit.MINUTES)) {
        process.destroyForcibly();
        throw new IllegalStateException("did not end: " + process.info());
      }
      return process.exitValue();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }
}
