package io.skep.testbed;

import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.FileLock;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Loopback ports for servers that tests start later.
 *
 * <p>They are below the range from which Linux takes the ports of outgoing connections (32768 and
 * up). Otherwise, a connection of any process could take the port before the server has it.
 *
 * <p>All test JVMs count on in one file, so none gets a port that another is about to use. Every
 * second port is left out, because a daemon whose Raft or gossip port is taken uses those that
 * belong to the next control port.
 */
public final class FreePorts {
  private static final int FIRST = 15_000;
  private static final int END = 32_000;
  private static final File COUNTER =
      new File(
          System.getProperty("java.io.tmpdir"), "skep-ports-" + System.getProperty("user.name"));

  private FreePorts() {}

  /** Returns a port on which nothing listens, and that no other test has got. */
  public static synchronized int next() {
    try (RandomAccessFile counter = new RandomAccessFile(COUNTER, "rw");
        FileLock _ = counter.getChannel().lock()) {
      int port =
          counter.length() < Integer.BYTES
              ? ThreadLocalRandom.current().nextInt(FIRST, END)
              : counter.readInt();
      do {
        port = port + 2 < END ? port + 2 : FIRST;
      } while (!isFree(port));
      counter.seek(0);
      counter.writeInt(port);
      return port;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean isFree(int port) {
    try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return probe.isBound();
    } catch (IOException e) {
      return false;
    }
  }
}
