package io.skep.multijvm.stacks;

import io.skep.testbed.DockerCli;
import io.skep.testbed.Ran;
import io.skep.testbed.SystemdHost;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A fresh Debian on which Skep's package is installed, with its unit and settings as shipped. */
record PackageHost(SystemdHost machine) implements Host {

  /** Makes the Debian in {@code cache} if it is not there yet. */
  static Starter with(Path deb, Path cache) {
    if (!Ran.isOnPath("mmdebstrap") || !Ran.isOnPath("systemd-nspawn")) {
      throw new IllegalArgumentException(
          "--package needs Debian's mmdebstrap and systemd-container");
    }
    Path debian = cache.resolve("debian");
    Ran.of(Images.LIMIT, List.of("deploy/package/try-debian.sh", debian.toString())).orThrow();
    return (name, lan) -> install(deb, SystemdHost.boot(name, lan, debian));
  }

  private static Host install(Path deb, SystemdHost machine) {
    try {
      Files.copy(deb, machine.root().resolve("opt/skep.deb"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    machine.run("apt-get install -qqy /opt/skep.deb; systemctl status skep").orThrow();
    return new PackageHost(machine);
  }

  @Override
  public Path root() {
    return machine.root();
  }

  @Override
  public DockerCli engine() {
    return client("/run/docker.sock");
  }

  @Override
  public DockerCli swarm() {
    return client("/run/skep/skep.sock");
  }

  private DockerCli client(String socket) {
    return new DockerCli(URI.create("unix://" + root() + socket));
  }

  @Override
  public void restartDaemon() {
    machine.run("systemctl restart skep").orThrow();
  }

  @Override
  public void restartEngine() {
    machine.run("systemctl restart docker").orThrow();
  }

  @Override
  public String log() {
    return machine.run("journalctl -u skep --no-pager").out();
  }

  @Override
  public void close() {
    machine.close();
  }
}
