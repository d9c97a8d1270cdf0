package io.skep.multijvm;

import io.skep.testbed.EngineHost;
import io.skep.testbed.Lan;
import io.skep.testbed.SkepDaemon;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.rocksdb.util.Environment;

/** An engine and Skep's daemon beside it, each of which may die alone. */
final class SkepMember implements Member {

  /** The system property with which managers too start as an installed daemon does. */
  static final String AS_INSTALLED = "skep.as-installed";

  /** The system property with the launcher of a package, which then runs all daemons. */
  static final String LAUNCHER = "skep.installed-launcher";

  private static final String STATE = "state";

  private final EngineHost host;
  private final SkepDaemon daemon;
  private final AtomicInteger life = new AtomicInteger();

  private SkepMember(EngineHost host, SkepDaemon daemon) {
    this.host = host;
    this.daemon = daemon;
  }

  /** Starts the host and its engine, but not the daemon. */
  static SkepMember prepare(
      Lan lan, String name, int stateMegabytes, Function<EngineHost, String[]> options) {
    EngineHost host = EngineHost.start(name, lan, stateMegabytes == 0 ? "" : STATE, stateMegabytes);
    SkepDaemon daemon =
        SkepDaemon.prepared(host, host.folder().resolve(STATE), options.apply(host));
    if (name.matches("w\\d+") || Boolean.getBoolean(AS_INSTALLED)) {
      daemon.asInstalled();
    }
    String launcher = System.getProperty(LAUNCHER);
    if (launcher != null) {
      daemon.install(Path.of(launcher));
    } else if (Boolean.getBoolean(AS_INSTALLED)) {
      daemon.environment("LD_LIBRARY_PATH", unpackRocksDb(host.folder()).toString());
    }
    return new SkepMember(host, daemon);
  }

  /** A package has this library as a file, while a checkout unpacks it at each start. */
  private static Path unpackRocksDb(Path folder) {
    String name = Environment.getJniLibraryFileName("rocksdb");
    try (InputStream library = Environment.class.getResourceAsStream("/" + name)) {
      Files.copy(library, folder.resolve("librocksdbjni.so"));
      return folder;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  SkepDaemon daemon() {
    return daemon;
  }

  @Override
  public EngineHost host() {
    return host;
  }

  @Override
  public URI api() {
    return daemon.uri();
  }

  @Override
  public Path state() {
    return daemon.dataFolder();
  }

  @Override
  public int life() {
    return life.get();
  }

  @Override
  public Optional<ProcessHandle> process() {
    return daemon.running();
  }

  @Override
  public void kill() {
    daemon.kill9();
  }

  @Override
  public void stop() {
    daemon.stop();
  }

  @Override
  public void start() {
    life.incrementAndGet();
    daemon.restart();
  }

  @Override
  public void powerOff() {
    host.powerOff();
    daemon.kill9(); // it is gone already; this forgets it
  }

  @Override
  public void powerOn() {
    host.powerOn();
    start();
  }

  @Override
  public void close() {
    daemon.kill9();
    host.close();
  }
}
