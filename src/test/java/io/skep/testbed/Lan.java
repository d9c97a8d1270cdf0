package io.skep.testbed;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * A network of test hosts: a bridge in its own namespace. It can isolate hosts, block one direction
 * between two of them, lose packets and limit the bandwidth.
 *
 * <p>Addresses are {@code 10.202.0.N}. A host keeps its IP and MAC addresses over power failures.
 */
public final class Lan implements AutoCloseable {

  /** The address of clients outside of the swarm. */
  public static final String OUTSIDE = "10.202.0.254";

  private final Process namespace;
  private final Map<String, Integer> numbers = new TreeMap<>();
  private final TreeSet<String> rules = new TreeSet<>();
  private final TreeSet<String> slow = new TreeSet<>();

  private Lan(Process namespace) {
    this.namespace = namespace;
  }

  /** Starts an empty network. */
  public static Lan start() {
    try {
      Path script = Files.createTempFile("skep-lan-", ".sh");
      try (InputStream from = Lan.class.getResourceAsStream("lan.sh")) {
        Files.write(script, from.readAllBytes());
      }
      Process namespace =
          new ProcessBuilder("unshare", "--net", "bash", script.toString())
              .redirectErrorStream(true)
              .start();
      BufferedReader said = namespace.inputReader(StandardCharsets.UTF_8);
      String first = said.readLine();
      Files.delete(script);
      if (!"ready".equals(first)) {
        throw new IllegalStateException("no bridge for the test hosts: " + first);
      }
      return new Lan(namespace);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the address of a host, even if it is not connected yet. */
  public synchronized String address(String host) {
    return "10.202.0." + number(host);
  }

  /** Drops all packets from one host to another; the other direction stays open. */
  public synchronized void cutOneWay(String from, String to) {
    rules.add("iifname \"" + port(from) + "\" oifname \"" + port(to) + "\" drop");
    apply();
  }

  /** Drops all packets between two hosts. */
  public synchronized void cut(String one, String other) {
    rules.add("iifname \"" + port(one) + "\" oifname \"" + port(other) + "\" drop");
    rules.add("iifname \"" + port(other) + "\" oifname \"" + port(one) + "\" drop");
    apply();
  }

  /** Isolates a host from all others. */
  public synchronized void isolate(String host) {
    rules.add("iifname \"" + port(host) + "\" drop");
    rules.add("oifname \"" + port(host) + "\" drop");
    apply();
  }

  /** Drops a percentage of the packets to and from a host. */
  public synchronized void lose(String host, int percent) {
    String chance = " numgen random mod 100 < " + percent + " drop";
    rules.add("iifname \"" + port(host) + "\"" + chance);
    rules.add("oifname \"" + port(host) + "\"" + chance);
    apply();
  }

  /** Limits the bandwidth to a host, in kbit/s, with a queue of up to 400 ms. */
  public synchronized void slow(String host, int kilobits) {
    String rate = kilobits + "kbit";
    tool("tc", "qdisc", "replace", "dev", port(host), "root")
        .with("tbf", "rate", rate, "burst", "16kb", "latency", "400ms")
        .run();
    slow.add(host);
  }

  /** Removes all faults and limits. */
  public synchronized void heal() {
    rules.clear();
    apply();
    slow.forEach(host -> tool("tc", "qdisc", "del", "dev", port(host), "root").attempt());
    slow.clear();
  }

  /**
   * Returns a place from which all hosts can be reached, as by a client outside of the swarm.
   * Faults do not concern it.
   */
  public synchronized NetworkNamespace outside() {
    // A fixed hardware address: a bridge otherwise changes its own with its ports.
    tool("ip", "link", "set", "br0", "address", "02:ca:fe:00:00:fe").run();
    tool("ip", "addr", "replace", OUTSIDE + "/24", "dev", "br0").run();
    return new NetworkNamespace(Path.of("/proc/" + namespace.pid() + "/ns/net"));
  }

  /**
   * Moves a host behind a router that gives its connections another address and random ports, and
   * forwards no port to it.
   *
   * @return the address that other hosts see
   */
  public synchronized String hideBehindNat(EngineHost host) {
    outside();
    String seen = "10.202.0.253";
    String router =
        """
    ip addr add 10.203.0.1/24 dev br0
    ip addr add %1$s/24 dev br0
    echo 1 >/proc/sys/net/ipv4/ip_forward
    echo 0 | tee /proc/sys/net/ipv4/conf/*/send_redirects
    nft 'table ip nat { chain out { type nat hook postrouting priority 100;
      ip saddr 10.203.0.2 snat to %1$s random; }; }'
    """
            .formatted(seen);
    tool("sh", "-ec", router).run();
    String moved =
        """
    ip -4 addr flush dev eth0
    ip addr add 10.203.0.2/24 dev eth0
    ip route add 10.202.0.0/24 via 10.203.0.1
    """;
    Ran.of(host.inside(List.of("sh", "-ec", moved))).orThrow();
    return seen;
  }

  /** Connects a host that has just started. */
  synchronized void plug(String host, long init) {
    String port = port(host);
    tool("ip", "link", "add", port, "type", "veth")
        .with("peer", "name", "eth0", "netns", Long.toString(init))
        .run();
    tool("ip", "link", "set", port, "master", "br0", "up").run();
    String mac = String.format("02:ca:fe:00:00:%02x", number(host));
    String inside =
        "ip link set eth0 address %s && ip addr add %s/24 dev eth0 && ip link set eth0 up"
            .formatted(mac, address(host));
    // Without a default route, connections to a registry fail at once instead of after a timeout.
    Ran.of(List.of("nsenter", "-t", "" + init, "-n", "sh", "-c", inside)).orThrow();
  }

  /** Disconnects a host that is being switched off. */
  synchronized void unplug(String host) {
    tool("ip", "link", "del", port(host)).attempt();
    slow.remove(host);
  }

  @Override
  public void close() {
    try {
      namespace.getOutputStream().close();
      if (!namespace.waitFor(Wait.TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
        namespace.destroyForcibly();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private int number(String host) {
    return numbers.computeIfAbsent(host, name -> numbers.size() + 1);
  }

  private String port(String host) {
    return "port" + number(host);
  }

  private void apply() {
    StringBuilder text = new StringBuilder("table bridge skep\ndelete table bridge skep\n");
    text.append("table bridge skep {\n chain f {\n  type filter hook forward priority 0;\n");
    rules.forEach(rule -> text.append("  ").append(rule).append('\n'));
    text.append(" }\n}\n");
    try {
      Path file = Files.createTempFile("skep-nft-", ".nft");
      Files.writeString(file, text);
      tool("nft", "-f", file.toString()).run();
      Files.delete(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Tool tool(String... command) {
    List<String> whole = new ArrayList<>(List.of("nsenter", "-t", "" + namespace.pid(), "-n"));
    whole.addAll(List.of(command));
    return new Tool(whole);
  }

  private record Tool(List<String> command) {
    Tool with(String... more) {
      command.addAll(List.of(more));
      return this;
    }

    void run() {
      attempt().orThrow();
    }

    Ran attempt() {
      return Ran.of(command);
    }
  }
}
