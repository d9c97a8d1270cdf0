package io.skep.protocol.probe;

import io.skep.protocol.probe.TaskProbe.Finding;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Probes each node over UDP about twice a second, or round robin if there are too many nodes. Keeps
 * its sockets open only while there are nodes to probe.
 */
public final class UdpTaskProber implements TaskProber {
  private static final Logger LOG = LoggerFactory.getLogger(UdpTaskProber.class);

  /** A poll starts on no further node once it has sent this many datagrams. */
  static final int MOST_SENT = 64;

  private static final int MOST_READ = 1024;

  private static final long INTERVAL = Duration.ofMillis(450).toNanos();

  /** How long a reply stays valid. A kernel reports a closed port only once a second. */
  private static final long FRESH = Duration.ofSeconds(3).toNanos();

  private static final long PATIENCE = Duration.ofSeconds(1).toNanos();

  private static final class Host {
    @Nullable InetSocketAddress address;
    @Nullable Long firstAsked;
    long asked;
    long replied;
    Reply reply = Reply.NONE;

    Host(long now) {
      asked = now - INTERVAL;
    }
  }

  private record Sent(Host host, List<String> tasks, long at) {}

  private final LongSupplier nanos;
  private final Map<String, Host> hosts = new HashMap<>();
  private final Map<Long, Sent> sent = new HashMap<>();
  private final SecureRandom random = new SecureRandom();
  private @Nullable DatagramChannel channel;
  private @Nullable ClosedPorts closedPorts;

  public UdpTaskProber(LongSupplier nanos) {
    this.nanos = nanos;
  }

  @Override
  public Map<String, Finding> ask(Set<String> nodes, Function<String, Optional<Target>> targets) {
    long now = nanos.getAsLong();
    hosts.keySet().retainAll(nodes);
    nodes.forEach(node -> hosts.computeIfAbsent(node, _ -> new Host(now)));
    Map<String, Finding> findings = new HashMap<>();
    try {
      receive(findings, now);
      sent.values().removeIf(each -> now - each.at() > FRESH);
      sendDue(targets, now);
    } catch (IOException e) {
      LOG.debug("cannot probe the tasks of other nodes", e);
    }
    if (nodes.isEmpty()) {
      close();
    }
    return findings;
  }

  private void receive(Map<String, Finding> findings, long now) throws IOException {
    if (channel == null || closedPorts == null) {
      return;
    }
    Set<InetSocketAddress> closed = closedPorts.take();
    for (Host host : hosts.values()) {
      if (host.address != null && closed.contains(host.address)) {
        host.reply = Reply.CLOSED;
        host.replied = now;
      }
    }
    ByteBuffer datagram = ByteBuffer.allocate(TaskProbe.MOST_BYTES);
    for (int i = 0; i < MOST_READ && channel.receive(datagram.clear()) != null; i++) {
      TaskProbe.Answer.read(datagram.flip()).ifPresent(answer -> take(answer, findings, now));
    }
  }

  private void take(TaskProbe.Answer answer, Map<String, Finding> findings, long now) {
    Sent question = sent.remove(answer.number());
    if (question != null && question.tasks().size() == answer.findings().size()) {
      question.host().reply = Reply.ANSWER;
      question.host().replied = now;
      for (int i = 0; i < question.tasks().size(); i++) {
        findings.put(question.tasks().get(i), answer.findings().get(i));
      }
    }
  }

  private void sendDue(Function<String, Optional<Target>> targets, long now) throws IOException {
    List<Map.Entry<String, Host>> due =
        hosts.entrySet().stream()
            .filter(each -> now - each.getValue().asked >= INTERVAL)
            .sorted(Comparator.comparingLong(each -> each.getValue().asked - now))
            .limit(MOST_SENT)
            .toList();
    int count = 0;
    for (int i = 0; i < due.size() && count < MOST_SENT; i++) {
      Host host = due.get(i).getValue();
      host.asked = now;
      host.firstAsked = host.firstAsked == null ? Long.valueOf(now) : host.firstAsked;
      Target target = targets.apply(due.get(i).getKey()).orElse(null);
      count += target == null ? 0 : send(host, target, now);
    }
  }

  /** Sends the probes for a target, and returns the number of datagrams. */
  private int send(Host host, Target target, long now) throws IOException {
    DatagramChannel socket = open();
    host.address = target.address();
    List<String> tasks = target.tasks();
    int count = 0;
    for (int first = 0; first < tasks.size(); first += TaskProbe.MOST_TASKS) {
      int end = Math.min(tasks.size(), first + TaskProbe.MOST_TASKS);
      TaskProbe probe = new TaskProbe(random.nextLong(), tasks.subList(first, end));
      sent.put(probe.number(), new Sent(host, probe.tasks(), now));
      count++;
      try {
        socket.send(probe.question(), target.address());
      } catch (IOException | UnsupportedAddressTypeException e) {
        LOG.debug("cannot probe {}: {}", target.address(), e.toString());
      }
    }
    return count;
  }

  private DatagramChannel open() throws IOException {
    if (channel == null) {
      channel = DatagramChannel.open();
      channel.configureBlocking(false);
      closedPorts = ClosedPorts.open();
    }
    return channel;
  }

  @Override
  public Reply reply(String node) {
    Host host = hosts.get(node);
    long now = nanos.getAsLong();
    if (host != null && host.reply != Reply.NONE && now - host.replied < FRESH) {
      return host.reply;
    }
    return host == null || host.firstAsked == null || now - host.firstAsked < PATIENCE
        ? Reply.AWAITED
        : Reply.NONE;
  }

  @Override
  public void close() {
    sent.clear();
    if (closedPorts != null) {
      closedPorts.close();
      closedPorts = null;
    }
    try {
      if (channel != null) {
        channel.close();
      }
    } catch (IOException e) {
      LOG.debug("cannot close the socket of probes", e);
    }
    channel = null;
  }
}
