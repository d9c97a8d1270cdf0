package io.skep.testbed;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;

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
  private static final Pattern RELEASE_ADDRESS =
      Pattern.compile("listenAddress\"\\s*:\\s*\"127[.]0[.]0[.]7[789]:");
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

  /**
   * Waits until no other JVM has a daemon on the data of a release, if this directory is such data.
   * All of them have stored the same address. Closing the result lets the next JVM go on.
   */
  static Closeable lockStoredAddress(Path data) throws IOException {
    Path state = data.resolve("swarm/state.json");
    if (!Files.isRegularFile(state)
        || !RELEASE_ADDRESS.matcher(Files.readString(state, ISO_8859_1)).find()) {
      return () -> {};
    }
    FileChannel file = FileChannel.open(Path.of(COUNTER + ".releases"), CREATE, WRITE);
    var _ = file.lock();
    return file;
  }

  private static boolean isFree(int port) {
    try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return probe.isBound();
    } catch (IOException e) {
      return false;
    }
  }
}
