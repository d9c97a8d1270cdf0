package io.skep.protocol.probe;

import io.skep.protocol.probe.TaskProbe.Liveness;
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
 * Asks nodes over UDP whether their tasks are alive: each about twice a second, or round robin if
 * there are too many. Keeps its sockets open only while there are nodes to probe.
 */
public final class UdpTaskProber implements TaskProber {
  private static final Logger LOG = LoggerFactory.getLogger(UdpTaskProber.class);

  /** Once a poll has sent this many datagrams, it probes no further node. */
  static final int MAX_SENT_PER_POLL = 64;

  private static final int MAX_READ_PER_POLL = 1024;
  private static final long INTERVAL_NANOS = Duration.ofMillis(450).toNanos();

  /** How long a reply stays valid. A kernel reports a closed port only once a second. */
  private static final long REPLY_TTL_NANOS = Duration.ofSeconds(3).toNanos();

  private static final long REPLY_TIMEOUT_NANOS = Duration.ofSeconds(1).toNanos();

  private static final class Host {
    @Nullable InetSocketAddress address;
    @Nullable Long firstProbedAt;
    long probedAt;
    long repliedAt;
    Reply reply = Reply.NONE;

    Host(long now) {
      probedAt = now - INTERVAL_NANOS;
    }
  }

  private record PendingProbe(Host host, List<String> tasks, long sentAt) {}

  private final LongSupplier nanoClock;
  private final Map<String, Host> hosts = new HashMap<>();
  private final Map<Long, PendingProbe> pending = new HashMap<>(); // by nonce
  private final SecureRandom random = new SecureRandom();
  private @Nullable DatagramChannel channel;
  private @Nullable ClosedPorts closedPorts; // reads ICMP "port unreachable" messages

  public UdpTaskProber(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  @Override
  public Map<String, Liveness> poll(Set<String> nodes, Function<String, Optional<Target>> targets) {
    long now = nanoClock.getAsLong();
    hosts.keySet().retainAll(nodes);
    nodes.forEach(node -> hosts.computeIfAbsent(node, _ -> new Host(now)));
    Map<String, Liveness> states = new HashMap<>();
    try {
      receive(states, now);
      pending.values().removeIf(each -> now - each.sentAt() > REPLY_TTL_NANOS);
      sendDue(targets, now);
    } catch (IOException e) {
      LOG.debug("cannot probe the tasks of other nodes", e);
    }
    if (nodes.isEmpty()) {
      close();
    }
    return states;
  }

  private void receive(Map<String, Liveness> states, long now) throws IOException {
    if (channel == null || closedPorts == null) {
      return;
    }
    Set<InetSocketAddress> closed = closedPorts.poll();
    for (Host host : hosts.values()) {
      if (host.address != null && closed.contains(host.address)) {
        host.reply = Reply.PORT_CLOSED;
        host.repliedAt = now;
      }
    }
    ByteBuffer datagram = ByteBuffer.allocate(TaskProbe.MAX_DATAGRAM_BYTES);
    for (int i = 0; i < MAX_READ_PER_POLL && channel.receive(datagram.clear()) != null; i++) {
      TaskProbe.Response.read(datagram.flip())
          .ifPresent(response -> handleResponse(response, states, now));
    }
  }

  private void handleResponse(TaskProbe.Response response, Map<String, Liveness> states, long now) {
    PendingProbe probe = pending.remove(response.nonce());
    if (probe != null && probe.tasks().size() == response.states().size()) {
      probe.host().reply = Reply.RESPONDED;
      probe.host().repliedAt = now;
      for (int i = 0; i < probe.tasks().size(); i++) {
        states.put(probe.tasks().get(i), response.states().get(i));
      }
    }
  }

  private void sendDue(Function<String, Optional<Target>> targets, long now) throws IOException {
    List<Map.Entry<String, Host>> due =
        hosts.entrySet().stream()
            .filter(each -> now - each.getValue().probedAt >= INTERVAL_NANOS)
            .sorted(Comparator.comparingLong(each -> each.getValue().probedAt - now))
            .limit(MAX_SENT_PER_POLL)
            .toList();
    int count = 0;
    for (int i = 0; i < due.size() && count < MAX_SENT_PER_POLL; i++) {
      Host host = due.get(i).getValue();
      host.probedAt = now;
      host.firstProbedAt = host.firstProbedAt == null ? Long.valueOf(now) : host.firstProbedAt;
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
    for (int first = 0; first < tasks.size(); first += TaskProbe.MAX_TASKS) {
      int end = Math.min(tasks.size(), first + TaskProbe.MAX_TASKS);
      TaskProbe probe = new TaskProbe(random.nextLong(), tasks.subList(first, end));
      pending.put(probe.nonce(), new PendingProbe(host, probe.tasks(), now));
      count++;
      try {
        socket.send(probe.encodeRequest(), target.address());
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
  public Reply lastReply(String node) {
    Host host = hosts.get(node);
    long now = nanoClock.getAsLong();
    if (host != null && host.reply != Reply.NONE && now - host.repliedAt < REPLY_TTL_NANOS) {
      return host.reply;
    }
    return host == null
            || host.firstProbedAt == null
            || now - host.firstProbedAt < REPLY_TIMEOUT_NANOS
        ? Reply.PENDING
        : Reply.NONE;
  }

  @Override
  public void close() {
    pending.clear();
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
