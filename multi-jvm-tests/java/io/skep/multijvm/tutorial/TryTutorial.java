package io.skep.multijvm.tutorial;

import io.skep.testbed.Lan;
import io.skep.testbed.Ran;
import io.skep.testbed.SystemdHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * {@code skep try-tutorial}: follows the whole tutorial on three fresh Debian machines with
 * systemd, with the package in {@code target/dist}, and on a {@link Laptop}. The machines reach no
 * mirror and no registry, so they have Debian's packages already, and the first has the images.
 */
public final class TryTutorial {
  private static final Duration LIMIT = Duration.ofMinutes(30);

  private TryTutorial() {}

  public static void main(String[] arguments) throws IOException {
    Path deb = deb();
    String debian = Objects.requireNonNullElse(System.getenv("SKEP_DEBIAN"), "target/debian");
    CompletableFuture<Void> images = Laptop.assembleImages();
    Ran.of(LIMIT, List.of("deploy/package/try-debian.sh", debian)).orThrow();
    if (!Files.exists(Path.of(debian, "usr/sbin/sshd"))) {
      throw new IOException(debian + " has no SSH server; delete it to get a new one");
    }

    Map<String, SystemdHost> hosts = new HashMap<>();
    try (Lan lan = Lan.start();
        Laptop laptop = new Laptop(lan, lan.address("host3"))) {
      for (String name : Reader.HOSTS) {
        SystemdHost host = SystemdHost.boot(name, lan, Path.of(debian));
        hosts.put(name, host);
        Files.copy(deb, host.root().resolve("root").resolve(deb.getFileName()));
        host.run(": >/etc/resolv.conf").orThrow(); // so that apt does not wait for a name server
        Path ssh = Files.createDirectories(host.root().resolve("root/.ssh"));
        Files.writeString(ssh.resolve("authorized_keys"), laptop.publicKey());
      }
      images.join();
      laptop.provideImages(Objects.requireNonNull(hosts.get("host1")).docker());
      Reader reader =
          new Reader(
              lan,
              (name, script) ->
                  name.equals(Laptop.NAME)
                      ? laptop.run(script)
                      : Objects.requireNonNull(hosts.get(name)).run("cd\n" + script));
      Reader.tutorial().forEach(reader::follow);
    } finally {
      hosts.values().forEach(SystemdHost::close);
    }
    System.out.println("passed: each command printed what docs/tutorial.md shows");
  }

  private static Path deb() throws IOException {
    Path dist = Files.createDirectories(Path.of("target/dist"));
    try (Stream<Path> files = Files.list(dist)) {
      return files
          .filter(file -> file.toString().endsWith(".deb"))
          .findFirst()
          .orElseThrow(
              () -> new IOException(dist + " has no .deb; './skep package deb' builds one"));
    }
  }
}
