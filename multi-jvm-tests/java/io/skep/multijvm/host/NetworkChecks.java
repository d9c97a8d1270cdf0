package io.skep.multijvm.host;

import static io.skep.multijvm.host.Site.MANAGER;
import static io.skep.multijvm.host.Site.VM;
import static io.skep.testbed.Wait.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.Lan;
import io.skep.testbed.Ran;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Checks the ways between the tasks of both nodes, and from outside to them. */
record NetworkChecks(Site site) {
  private static final List<String> NODES = List.of(VM, MANAGER);
  private static final String LARGE = "200000";

  /** The networks that a service can be in; each node has one service for each. */
  private enum Kind {
    PLAIN("plain", "--network plain", 8000),
    ENCRYPTED("encrypted", "--network encrypted", 8010),
    NONE("alone", "", 8020);

    private final String word;
    private final String option;
    private final int firstPort;

    Kind(String word, String option, int firstPort) {
      this.word = word;
      this.option = option;
      this.firstPort = firstPort;
    }

    String service(String node) {
      return word + "-" + node;
    }

    /** The published port for port 80; the next one is for 81. */
    int port(String node) {
      return firstPort + 100 * NODES.indexOf(node);
    }
  }

  void deploy() {
    site.say("services");
    site.docker("network create -d overlay plain");
    site.docker("network create -d overlay --opt encrypted encrypted");
    for (String node : NODES) {
      for (Kind kind : Kind.values()) {
        int port = kind.port(node);
        String ports = " -p %d:80 -p %d:80/udp -p %d:81".formatted(port, port, port + 1);
        site.serve(kind.service(node), node, kind.option + ports);
      }
    }
  }

  void check() {
    site.awaitTasks();
    site.say("overlay networks and names");
    eventually(() -> overlay(Kind.PLAIN));
    site.say("encrypted network");
    long before = decrypted();
    eventually(() -> overlay(Kind.ENCRYPTED));
    assertThat(decrypted() - before).isGreaterThan(2 * Long.parseLong(LARGE));
    site.say("routing mesh");
    eventually(this::mesh);
    eventually(this::ownNode);
    site.say("skep net check");
    eventually(this::netCheck);
    assertThat(site.vm().run(site.profile().managedDevices()).orThrow().lines())
        .as("the devices that the network service configures")
        .containsExactly("enp0s1");
  }

  /** An emulated node may answer too late, so a complaint counts only if it stays. */
  private void netCheck() {
    Ran check = site.daemon().skep("net", "check");
    if (check.exit() != 0) {
      site.say(check.toString());
    }
    check.orThrow();
  }

  private void overlay(Kind kind) {
    for (String from : NODES) {
      String other = from.equals(VM) ? MANAGER : VM;
      String to = kind.service(other);
      String answer = to + ".1 " + site.address(kind.service(from), kind.word);
      Expected expected = new Expected();
      expected.of("tcp " + to + ":80", answer);
      expected.of("udp " + to + ":80", answer);
      expected.of("large " + to + ":81", LARGE);
      expected.of("resolve tasks." + to, site.address(to, kind.word));
      if (from.equals(VM)) {
        expected.of("resolve outside.example.test", "192.0.2.80");
        expected.of("resolve outside.example.test " + Lan.OUTSIDE, "192.0.2.80");
      }
      expected.check("from " + kind.service(from), site.in(from, kind.service(from)));
    }
  }

  private long decrypted() {
    return Long.parseLong(
        site.vm().run("cat /sys/class/net/skepwg/statistics/rx_bytes").orThrow().strip());
  }

  private void mesh() {
    for (String entry : NODES) {
      Expected expected = new Expected();
      for (String node : NODES) {
        for (Kind kind : List.of(Kind.PLAIN, Kind.NONE)) {
          String at = site.address(entry) + ":";
          String answer = kind.service(node) + ".1 " + Lan.OUTSIDE;
          expected.of("tcp " + at + kind.port(node), answer);
          expected.of("udp " + at + kind.port(node), answer);
          expected.of("large " + at + (kind.port(node) + 1), LARGE);
        }
      }
      expected.check("from outside through " + entry, site.outside());
    }
  }

  /** These connections lead from one bridge of the engine to another, which it wants to prevent. */
  private void ownNode() {
    for (Kind from : List.of(Kind.PLAIN, Kind.NONE)) {
      Expected expected = new Expected();
      for (Kind to : List.of(Kind.PLAIN, Kind.NONE)) {
        expected.of("large " + site.address(VM) + ":" + (to.port(VM) + 1), LARGE);
      }
      expected.check("from " + from.service(VM), site.in(VM, from.service(VM)));
    }
  }

  /** Commands of a probe, and what each must print. */
  private static final class Expected {
    private final Map<String, String> commands = new LinkedHashMap<>();
    private final Map<String, String> answers = new LinkedHashMap<>();

    void of(String command, String answer) {
      commands.put(command, command);
      answers.put(command, answer);
    }

    void check(String where, Probe probe) {
      assertThat(probe.ask(commands)).as(where).containsExactlyEntriesOf(answers);
    }
  }
}
