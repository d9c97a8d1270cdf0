package io.skep.multijvm.tutorial;

import io.skep.testbed.Lan;
import io.skep.testbed.Ran;
import io.skep.testbed.SystemdHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Fresh Debian machines that have only systemd, sudo and an SSH server. In place of the Internet,
 * they have a mirror of Debian on their disks, and the registry and the CA of a {@link Laptop}.
 */
final class Servers implements AutoCloseable {
  /** A user of each server, who may use sudo. */
  static final String USER = "deploy";

  private final Lan lan;
  private final Laptop laptop;
  private final Path system;
  private final Map<String, SystemdHost> hosts = new ConcurrentHashMap<>();

  Servers(Lan lan, Laptop laptop) {
    this.lan = lan;
    this.laptop = laptop;
    String debian = Objects.requireNonNullElse(System.getenv("SKEP_DEBIAN"), "target/debian");
    this.system = Path.of(debian + "-bare");
    Ran.of(Duration.ofMinutes(30), List.of("deploy/package/try-bare-debian.sh", system.toString()))
        .orThrow();
  }

  /** Boots a server, and returns its address. */
  String add(String name) throws IOException {
    SystemdHost host = SystemdHost.bootBare(name, lan, system);
    hosts.put(name, host);
    Path authorities =
        Files.createDirectories(host.root().resolve("usr/local/share/ca-certificates"));
    Files.copy(laptop.rootCertificate(), authorities.resolve("pebble.crt"));
    host.run(
            """
            : >/etc/resolv.conf
            rm /etc/ssh/ssh_host_*
            ssh-keygen -q -t ed25519 -N '' -f /etc/ssh/ssh_host_ed25519_key
            useradd --create-home --shell /bin/bash --password '*' %1$s
            echo '%1$s ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/%1$s
            mkdir -p /root/.ssh /home/%1$s/.ssh /etc/docker
            echo '%2$s' | tee /root/.ssh/authorized_keys >/home/%1$s/.ssh/authorized_keys
            echo '{"registry-mirrors": ["http://%3$s"], "insecure-registries": ["%3$s"]}' >/etc/docker/daemon.json
            echo '127.0.1.1 %4$s' >>/etc/hosts
            systemctl restart ssh
            """
                .formatted(USER, laptop.publicKey().strip(), laptop.registry(), name))
        .orThrow();
    laptop.trustHostKey(lan.address(name));
    return lan.address(name);
  }

  SystemdHost host(String name) {
    return Objects.requireNonNull(hosts.get(name), name);
  }

  /** Cuts the power of a server, and deletes its disks. */
  void destroy(String name) {
    lan.isolate(name);
    Objects.requireNonNull(hosts.remove(name), name).close();
  }

  void printLogs() {
    hosts.forEach(
        (name, host) ->
            System.out.println(
                name + ":\n" + host.run("journalctl -n 25 -u skep --no-pager").out()));
  }

  @Override
  public void close() {
    hosts.values().parallelStream().forEach(SystemdHost::close);
  }
}
