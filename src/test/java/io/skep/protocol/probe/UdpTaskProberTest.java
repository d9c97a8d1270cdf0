package io.skep.protocol.probe;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.protocol.probe.TaskProbe.Liveness;
import io.skep.protocol.probe.TaskProber.Reply;
import io.skep.protocol.probe.TaskProber.Target;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class UdpTaskProberTest {
  private final AtomicLong nanos = new AtomicLong();
  private final TaskProber prober = new UdpTaskProber(nanos::get);
  private DatagramChannel host;
  private InetSocketAddress address;

  @BeforeEach
  void listen() throws IOException {
    host = DatagramChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    address = (InetSocketAddress) host.getLocalAddress();
  }

  @AfterEach
  void close() throws IOException {
    prober.close();
    host.close();
  }

  private static List<String> ids(int count) {
    return IntStream.range(0, count).mapToObj("%025d"::formatted).toList();
  }

  @Test
  void onlyTheAnswersToItsOwnQuestionsCount() throws IOException {
    List<String> tasks = ids(50);
    Optional<Target> target = Optional.of(new Target(address, tasks));
    prober.poll(Set.of("n"), _ -> target);
    assertThat(prober.lastReply("n")).isEqualTo(Reply.PENDING);
    for (int i = 0; i < 2; i++) {
      ByteBuffer datagram = ByteBuffer.allocate(TaskProbe.MAX_DATAGRAM_BYTES);
      SocketAddress from = host.receive(datagram);
      assertThat(datagram.position()).as("needs no fragments").isLessThan(1200);
      TaskProbe probe = TaskProbe.read(datagram.flip()).orElseThrow();
      host.send(ByteBuffer.wrap(new byte[] {1, 2, 3}), from);
      host.send(
          new TaskProbe(probe.nonce() + 1, probe.tasks()).encodeResponse(_ -> Liveness.ENDED),
          from);
      host.send(
          probe.encodeResponse(id -> id.equals(tasks.get(45)) ? Liveness.ENDED : Liveness.RUNNING),
          from);
    }
    Map<String, Liveness> found = new HashMap<>();
    await()
        .untilAsserted(
            () -> {
              found.putAll(prober.poll(Set.of("n"), _ -> target));
              assertThat(found).hasSize(50);
            });
    assertThat(tasks.stream().filter(id -> found.get(id) == Liveness.ENDED))
        .containsExactly(tasks.get(45));
    assertThat(prober.lastReply("n")).isEqualTo(Reply.RESPONDED);
    nanos.addAndGet(Duration.ofSeconds(3).toNanos());
    assertThat(prober.lastReply("n")).isEqualTo(Reply.NONE);
  }

  @Test
  void thousandsOfNodesAreAskedInTurn() {
    Set<String> nodes = Set.copyOf(ids(20 * UdpTaskProber.MAX_SENT_PER_POLL));
    List<String> asked = new ArrayList<>();
    for (int call = 1; call <= 20; call++) {
      prober.poll(
          nodes,
          node -> {
            asked.add(node);
            return Optional.of(new Target(address, List.of("t")));
          });
      assertThat(asked).hasSize(call * UdpTaskProber.MAX_SENT_PER_POLL);
      nanos.addAndGet(Duration.ofMillis(250).toNanos());
    }
    assertThat(asked).doesNotHaveDuplicates();
  }

  @Test
  void aPortIsClosedOnlyIfItsOwnHostSaysSo() throws IOException {
    String message =
        "45c00038 00000000 40010000 %s c0000201 03030000 00000000"
            + " 45000030 00000000 40110000 c0000201 c0000202 d00012b5 001c0000";
    HexFormat hex = HexFormat.of();
    assertThat(ClosedPorts.parseIcmp(hex.parseHex(message.formatted("c0000202").replace(" ", ""))))
        .contains(new InetSocketAddress(InetAddress.ofLiteral("192.0.2.2"), 4789));
    assertThat(ClosedPorts.parseIcmp(hex.parseHex(message.formatted("c00002fe").replace(" ", ""))))
        .isEmpty();
    assertThat(ClosedPorts.parseIcmp(new byte[30])).isEmpty();

    InetAddress six = InetAddress.ofLiteral("fd00::2");
    String quoted = "00".repeat(16) + hex.formatHex(six.getAddress()) + "d00012b5001c0000";
    byte[] message6 = hex.parseHex("0104000000000000" + "60000000001c1140" + quoted);
    assertThat(ClosedPorts.parseIcmpv6(six.getAddress(), message6))
        .contains(new InetSocketAddress(six, 4789));
    assertThat(ClosedPorts.parseIcmpv6(new byte[16], message6)).isEmpty();
  }
}
