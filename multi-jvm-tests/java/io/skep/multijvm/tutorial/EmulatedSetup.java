package io.skep.multijvm.tutorial;

import static io.skep.testbed.Wait.await;

import io.skep.testbed.Lan;
import io.skep.testbed.Ran;
import io.skep.testbed.VirtualHost;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** {@code skep try-tutorial --emulated}: sets up an emulated Debian 13 that has no engine. */
final class EmulatedSetup {
  private static final String NAME = "host3";

  private EmulatedSetup() {}

  static void run(Lan lan, Laptop laptop) throws IOException {
    Path system = Path.of(System.getenv().getOrDefault("SKEP_DEBIAN_VM", "target/debian-13"));
    Ran.of(Laptop.LIMIT, List.of("deploy/package/try-host-debian.sh", system.toString())).orThrow();
    List<String> masked =
        List.of(
            "NetworkManager.service", "NetworkManager-wait-online.service", "firewalld.service");
    try (VirtualHost vm = VirtualHost.start(NAME, lan, system, masked)) {
      vm.awaitBoot();
      vm.run(
              """
              ln -s /run/systemd/resolve/stub-resolv.conf /etc/resolv.conf
              systemctl stop docker.socket docker containerd
              dpkg --purge docker.io docker-cli containerd runc wireguard-tools
              rm -f /etc/apt/sources.list.d/*
              echo 'deb [trusted=yes] file:/srv/mirror ./' >/etc/apt/sources.list
              { echo; echo '%1$s'; } >>/root/.ssh/authorized_keys
              mkdir -p /etc/docker
              echo '{"registry-mirrors": ["http://%2$s"], "insecure-registries": ["%2$s"]}' >/etc/docker/daemon.json
              ! command -v dockerd
              """
                  .formatted(laptop.publicKey().strip(), laptop.registry()))
          .orThrow();
      laptop.trustHostKey(lan.address(NAME));
      try {
        laptop.type("skep setup --yes --email you@example.com root@" + lan.address(NAME));
        laptop.type(
            """
            skep deploy --yes --context prod -c - site <<'END'
            services:
              web:
                image: busybox:1.37
                command: sh -c 'echo emulated >/tmp/index.html; exec httpd -f -h /tmp'
                init: true
                restart: unless-stopped
                x-skep-https: %s:80
            END
            """
                .formatted(Laptop.DOMAIN));
        await()
            .until(
                () ->
                    laptop.run("curl -fsS https://" + Laptop.DOMAIN).out().startsWith("emulated"));
        laptop.type("curl -fsS https://" + Laptop.DOMAIN + "; skep why site");
      } catch (AssertionError | RuntimeException e) {
        System.out.println(vm.run("journalctl -n 60 --no-pager"));
        throw e;
      }
    }
  }
}
