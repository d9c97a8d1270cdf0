package io.skep.multijvm.traffic;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * Measures what a way to a server can do. The server's first answer to a connection is one byte; it
 * returns each further byte, or sends without end after a {@link #FLOOD}.
 *
 * @param address that of {@link #serve}, or one that leads there
 */
public record Exchange(InetSocketAddress address) {
  private static final int HELLO = 1;
  private static final int FLOOD = 2;
  private static final long WINDOW_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final int LIMIT_MILLIS = 5_000;
  private static final int BLOCK = 1 << 16;

  /** Serves one connection after the other, until the thread ends with the program. */
  public static void serve(int port) {
    try (ServerSocket server = new ServerSocket(port)) {
      while (true) {
        try (Socket socket = server.accept()) {
          answer(socket);
        } catch (IOException e) {
          // The client has heard enough.
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void answer(Socket socket) throws IOException {
    socket.setTcpNoDelay(true);
    OutputStream out = socket.getOutputStream();
    for (int heard = socket.getInputStream().read(); heard >= 0; ) {
      if (heard == FLOOD) {
        byte[] block = new byte[BLOCK];
        while (true) {
          out.write(block);
        }
      }
      out.write(heard);
      heard = socket.getInputStream().read();
    }
  }

  private Socket connect() throws IOException {
    Socket socket = new Socket();
    socket.setSoLinger(true, 0); // Closed connections must not hold ports that the next could use.
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(LIMIT_MILLIS);
    socket.connect(address, LIMIT_MILLIS);
    return socket;
  }

  /** How many bytes arrive in a second over one connection. */
  public double bytesPerSecond() throws IOException {
    try (Socket socket = connect()) {
      socket.getOutputStream().write(FLOOD);
      byte[] block = new byte[BLOCK];
      DataInputStream in = new DataInputStream(socket.getInputStream());
      in.readFully(block);
      long bytes = 0;
      long began = System.nanoTime();
      long now = began;
      while (now - began < WINDOW_NANOS) {
        in.readFully(block);
        bytes += block.length;
        now = System.nanoTime();
      }
      return bytes * 1e9 / (now - began);
    }
  }

  /** How many connections in a second get an answer, one after the other. */
  public double connectionsPerSecond() throws IOException {
    int connections = 0;
    long began = System.nanoTime();
    long now = began;
    while (now - began < WINDOW_NANOS) {
      try (Socket socket = connect()) {
        ask(socket);
      }
      connections++;
      now = System.nanoTime();
    }
    return connections * 1e9 / (now - began);
  }

  /** The median time in which an open connection gives an answer, in microseconds. */
  public double latencyMicros() throws IOException {
    long[] nanos = new long[501];
    try (Socket socket = connect()) {
      for (int i = 0; i < nanos.length; i++) {
        long began = System.nanoTime();
        ask(socket);
        nanos[i] = System.nanoTime() - began;
      }
    }
    Arrays.sort(nanos);
    return nanos[nanos.length / 2] / 1e3;
  }

  private static void ask(Socket socket) throws IOException {
    new DataOutputStream(socket.getOutputStream()).write(HELLO);
    if (socket.getInputStream().read() != HELLO) {
      throw new IOException("the server has closed the connection");
    }
  }
}
