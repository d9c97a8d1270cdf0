package io.skep.membership.discovery;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.testbed.FreePorts;
import io.skep.testbed.LocalDaemon;
import io.skep.testbed.Ran;
import io.skep.testbed.Wait;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Lookup;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;

/** Finding managers. The tests with etcd and Consul need these programs in the PATH. */
@Tag("integration")
final class DiscoveryTest {
  private static final Map<String, String> SERVERS =
      Map.of(
          "etcd",
          "etcd --listen-client-urls http://127.0.0.1:%1$d --advertise-client-urls http://127.0.0.1:%1$d"
              + " --listen-peer-urls http://127.0.0.1:%2$d",
          "consul",
          "consul agent -dev -http-port %d -server-port %d -serf-lan-port %d -serf-wan-port -1"
              + " -dns-port -1 -hcl disable_update_check=true");

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"etcd", "consul"})
  void aWorkerJoinsAndFindsAManagerThatHasMoved(String kind) throws IOException {
    Assumptions.assumeTrue(Ran.isOnPath(kind), "needs " + kind);
    int port = FreePorts.next();
    Process store =
        new ProcessBuilder(
                SERVERS.get(kind).formatted(port, FreePorts.next(), FreePorts.next()).split(" "))
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("log").toFile())
            .start();
    String place = "discovery://%s/127.0.0.1:%d/skep/managers".formatted(kind, port);
    String setting = "skep.discovery = [\"" + place + "\"]";
    try (LocalDaemon manager = new LocalDaemon(folder.resolve("manager"), setting);
        LocalDaemon worker = new LocalDaemon(folder.resolve("worker"), setting)) {
      String address = manager.init();
      await().ignoreExceptions().until(() -> Discovery.of(place).find().equals(List.of(address)));
      worker.join(manager, "discovery://", "Worker");
      manager.skep("move", "127.0.0.9").orThrow();
      await()
          .untilAsserted(
              () ->
                  assertThat(folder.resolve("worker/swarm/state.json"))
                      .content()
                      .contains("127.0.0.9"));
    } finally {
      store.destroyForcibly().onExit().join();
    }
  }

  @Test
  void allPlacesAreAskedAndOneMayFail() throws IOException {
    Path file =
        Files.writeString(folder.resolve("managers"), "# ours\n10.0.0.1\n\n10.0.0.2:1 # new\n");
    List<Discovery> places =
        Stream.of("file/no/such", "file" + file, "static/a:1,b", "dns/localhost:7")
            .map(each -> Discovery.of(Discovery.SCHEME + each))
            .toList();
    assertThat(Discovery.findAll(places))
        .startsWith("10.0.0.1", "10.0.0.2:1", "a:1", "b")
        .contains("127.0.0.1:7");
    assertThatThrownBy(() -> Discovery.findAll(places.subList(0, 1)))
        .hasMessageContaining("/no/such");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"etcd://a", "discovery://zk/a", "discovery://etcd/host:1", "discovery://dns/"})
  void wrongNamesSayWhatIsExpected(String name) {
    assertThatThrownBy(() -> Discovery.of(name)).hasMessageContaining("(expected: ");
  }

  @Test
  void srvRecordsGiveHostsAndPorts() throws IOException {
    try (DatagramSocket server = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
      server.setSoTimeout(60_000);
      Lookup.setDefaultResolver(
          new SimpleResolver((InetSocketAddress) server.getLocalSocketAddress()));
      FutureTask<List<String>> found =
          new FutureTask<>(Discovery.of("discovery://dns/_skep._tcp.example.")::find);
      Thread.startVirtualThread(found);
      DatagramPacket packet = new DatagramPacket(new byte[512], 512);
      server.receive(packet);
      Message answer = new Message(packet.getData());
      answer.getHeader().setFlag(Flags.QR);
      answer.addRecord(
          new SRVRecord(
              answer.getQuestion().getName(),
              DClass.IN,
              1,
              0,
              0,
              2400,
              Name.fromString("m1.example.")),
          Section.ANSWER);
      packet.setData(answer.toWire());
      server.send(packet);
      assertThat(found).succeedsWithin(Wait.TIMEOUT).isEqualTo(List.of("m1.example:2400"));
    } finally {
      Lookup.refreshDefault();
    }
  }
}
