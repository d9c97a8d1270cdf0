package io.skep.multijvm;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.EngineTest;
import io.skep.testbed.Lan;
import io.skep.testbed.SystemdHost;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@code skep docker-socket} under systemd, with the units that engines come with. */
@EngineTest
@Timeout(value = 30, unit = TimeUnit.MINUTES)
@Tag("exhaustive")
final class DockerSocketUnitTest {
  private static final String WHO =
      "docker version -f '{{.Server.Components}}' | grep -o -m1 Skep || docker info -f engine";
  private static final String UNCHANGED = "docker ps -q; systemctl show -p MainPID docker";

  /** So that the engine can start containers by itself after a reboot; see SystemdHost. */
  private static final String PREPARE =
      """
      mkdir -p /etc/systemd/system/docker.service.d
      cat >/etc/systemd/system/docker.service.d/test.conf <<'EOF'
      [Service]
      ExecStartPre=sh -c 'findmnt -nlt cgroup -o TARGET | xargs -rn1 mount -o remount,bind,rw'
      StartLimitInterval=0
      EOF
      cat >/etc/systemd/system/early.service <<'EOF'
      [Unit]
      After=docker.service
      [Service]
      Type=oneshot
      ExecStart=sh -c 'docker node ls >/run/early'
      [Install]
      WantedBy=multi-user.target
      EOF
      systemctl enable early; systemctl daemon-reload
      useradd -m -G docker runner
      """;

  /** Some of docker-ce's packages name the socket by /var/run, and restart it with the engine. */
  private static final String AS_DOCKER_CE =
      """
      cd /lib/systemd/system
      sed -i 's,=/run/docker.sock,=/var/run/docker.sock,; /^Description/a PartOf=docker.service' docker.socket
      sed -i 's/^Restart=.*/Restart=always/' docker.service
      systemctl daemon-reload
      deb-systemd-invoke restart docker.service docker.socket
      """;

  private static final String WITHOUT_ACTIVATION =
      """
      systemctl disable --now docker.socket docker
      sed -i 's,fd://,unix:///var/run/docker.sock,; /^Requires=docker.socket/d' /lib/systemd/system/docker.service
      systemctl daemon-reload; systemctl enable --now docker
      """;

  private static final String CRASH =
      """
      systemctl kill --kill-whom=main -s KILL skep
      timeout 200 sh -c 'until docker node ls; do sleep 1; done'
      """;

  private Lan lan;
  private SystemdHost host;

  @BeforeEach
  void boot() {
    lan = Lan.start();
    host = SystemdHost.boot("socket", lan, SystemdUnitTest.debian());
    SystemdUnitTest.install(host);
    ok(PREPARE + "systemctl enable skep");
  }

  @AfterEach
  void powerOff() {
    host.close();
    lan.close();
  }

  private String ok(String script) {
    return host.run(script).orThrow().strip();
  }

  private void run(String name, String options) {
    ok(
        ("docker run -d --restart always --stop-signal KILL --name %s %s -v /usr:/usr:ro"
                + " -v /lib:/lib:ro -v /lib64:/lib64:ro -v /var/run/docker.sock:/var/run/docker.sock"
                + " busybox /bin/sleep 10000")
            .formatted(name, options));
  }

  private void soonSees(String container, String who) {
    String script = "docker exec %s /bin/sh -c \"%s\"".formatted(container, WHO);
    await(container).untilAsserted(() -> assertThat(host.run(script).out().lines()).contains(who));
  }

  private void assertSkeps(String after) {
    assertThat(host.run("su runner -c 'docker node ls'").toString()).as(after).contains("Leader");
    soonSees("before", "Skep");
    soonSees("after", "Skep");
    soonSees("opted", "engine");
    soonSees("opted-after", "engine");
  }

  private void enable() {
    run("before", "");
    run("opted", "-l io.skep.socket=engine");
    assertThat(host.run("skep doctor").out()).contains("see no swarm: before. ");
    String before = ok(UNCHANGED);
    ok("skep docker-socket enable");
    assertThat(ok(UNCHANGED)).isEqualTo(before);
    ok("docker swarm init --advertise-addr 127.0.0.1");
    run("after", "");
    run("opted-after", "-l io.skep.socket=engine");
    assertSkeps("enable");
    assertThat(host.run("skep doctor").out()).contains("engine").doesNotContain("see no swarm");
  }

  private void reboot() throws IOException {
    host.reboot(lan);
    ok("systemctl is-system-running --wait || true");
  }

  @Test
  void thePathStaysSkepsUntilThePackageIsRemoved() throws IOException {
    enable();
    for (String step :
        List.of(
            "skep docker-socket enable",
            "systemctl restart skep",
            "systemctl restart docker",
            CRASH,
            "systemctl stop docker.socket docker; systemctl start docker.socket",
            "dpkg-reconfigure -f noninteractive docker.io; systemctl daemon-reload",
            AS_DOCKER_CE)) {
      ok(step);
      assertSkeps(step);
    }
    ok("echo x | su runner -c 'docker config create by-runner -'");
    assertThat(ok("skep log --principal runner")).contains("by-runner");

    ok("systemctl stop skep");
    assertThat(host.run("docker ps").err()).contains("Cannot connect");
    assertThat(host.run("systemctl is-active skep").out()).startsWith("inactive");
    ok("docker -H unix:///run/docker-engine.sock ps; systemctl start skep");
    assertSkeps("a stop");

    reboot();
    assertThat(ok("cat /run/early")).contains("Leader");
    assertThat(ok("journalctl -b -u skep")).contains("listening on");
    assertSkeps("a reboot");

    String before = ok("docker -H unix:///run/docker-engine.sock ps -q");
    assertThat(ok("sh /usr/lib/skep/deploy/prerm remove 2>&1"))
        .contains("only Skep serves: after")
        .contains("next reboot: opted-after");
    ok("rm -r /usr/lib/skep /usr/bin/skep; find /etc/systemd -name skep.service -delete");
    assertThat(ok("find /etc/systemd -name '*skep*'")).isEmpty();
    assertThat(ok("su runner -c 'docker ps -q'")).isEqualTo(before);
    soonSees("before", "engine");
    ok("systemctl restart docker");
    assertThat(ok(WHO)).isEqualTo("engine");
    reboot();
    soonSees("before", "engine");
  }

  @Test
  void anEngineThatMakesItsOwnSocketGetsThePathBackOnRequest() throws IOException {
    ok(WITHOUT_ACTIVATION + "docker swarm init --advertise-addr 127.0.0.1");
    assertThat(host.run("skep docker-socket enable").err()).contains("is in a Docker swarm");
    ok("docker swarm leave --force");
    enable();
    ok("systemctl restart docker");
    assertSkeps("a restart");
    reboot();
    assertSkeps("a reboot");

    ok("skep docker-socket disable; skep docker-socket disable");
    assertThat(host.run("skep docker-socket status").exit()).isEqualTo(3);
    assertThat(ok(WHO)).isEqualTo("engine");
    assertThat(ok("docker -H unix:///run/skep/skep.sock node ls")).contains("Leader");
    soonSees("before", "engine");
    soonSees("after", "Skep");
  }
}
