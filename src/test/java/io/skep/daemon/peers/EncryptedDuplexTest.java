package io.skep.daemon.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.skep.transport.KeyedSocket;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class EncryptedDuplexTest {
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private Socket nodeSocket;
  private EncryptedDuplex manager;
  private EncryptedDuplex node;
  private Future<?> managerHolds;
  private Future<?> nodeHolds;

  @BeforeEach
  void connect() throws Exception {
    try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      nodeSocket = new Socket(port.getInetAddress(), port.getLocalPort());
      Future<EncryptedDuplex> calling =
          threads.submit(
              () -> new EncryptedDuplex(new KeyedSocket(nodeSocket, new byte[32]), false));
      manager = new EncryptedDuplex(new KeyedSocket(port.accept(), new byte[32]), true);
      node = calling.get();
    }
    managerHolds = threads.submit(manager::keepAliveUntilClosed);
    nodeHolds = threads.submit(node::keepAliveUntilClosed);
  }

  @AfterEach
  void bothEndsLetGo() throws Exception {
    manager.close();
    node.close();
    managerHolds.get();
    nodeHolds.get();
    threads.close();
    assertThat(nodeSocket.isClosed()).isTrue();
  }

  @Test
  void theOutputFollowsTheEndOfTheInputAndOutlastsTheNodesClose() throws Exception {
    byte[] data = new byte[3_000_001];
    new Random(1).nextBytes(data);
    Future<?> echo =
        threads.submit(
            () -> {
              node.write(ByteBuffer.wrap(all(node)));
              node.close();
              return null;
            });

    manager.write(ByteBuffer.wrap(data));
    manager.shutdownOutput();

    assertThat(all(manager)).isEqualTo(data);
    echo.get();
  }

  @Test
  void aCutIsNotTakenForTheEnd() throws IOException {
    node.write(ByteBuffer.wrap(new byte[] {1}));
    nodeSocket.close();

    assertThatIOException().isThrownBy(() -> all(manager));
  }

  private static byte[] all(EncryptedDuplex from) throws IOException {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    ByteBuffer part = ByteBuffer.allocate(10_000);
    while (from.read(part.clear()) >= 0) {
      all.write(part.array(), 0, part.position());
    }
    return all.toByteArray();
  }
}
