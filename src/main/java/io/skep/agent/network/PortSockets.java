package io.skep.agent.network;

import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;
import java.nio.channels.NetworkChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

/**
 * Sockets that reserve ports: they are bound but never listen. Each is named {@code
 * PROTOCOL/PORT/ADDRESS}, with an empty address for all. {@link PortHolder} also runs this class as
 * a child process.
 */
final class PortSockets implements Closeable {
  private final Map<String, NetworkChannel> reserved = new HashMap<>();

  /** Whether file descriptors have run out, so that further ports are tested but not reserved. */
  private boolean outOfFds;

  /**
   * Executes commands from standard input. Each line has socket names, prefixed with {@code +} to
   * open, {@code *} to open despite lingering connections of an earlier server, or {@code -} to
   * close. The response has a digit for each: 0 if the port is in use, otherwise 1.
   */
  public static void main(String[] arguments) throws IOException {
    PortSockets sockets = new PortSockets();
    var commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = commands.readLine(); line != null; line = commands.readLine()) {
      System.out.println(sockets.executeLine(line));
    }
  }

  String executeLine(String commands) throws IOException {
    StringBuilder response = new StringBuilder();
    for (String command : commands.split(" ", -1)) {
      String name = command.substring(1);
      boolean done =
          command.startsWith("-")
              ? release(name)
              : open(name, false) || (command.startsWith("*tcp") && open(name, true));
      response.append(done ? '1' : '0');
    }
    return response.toString();
  }

  private boolean open(String name, boolean reuseAddress) throws IOException {
    try {
      NetworkChannel socket = bind(name, reuseAddress);
      if (outOfFds) {
        socket.close();
      } else {
        reserved.put(name, socket);
      }
      return true;
    } catch (BindException e) {
      return false;
    } catch (IOException e) {
      if (outOfFds || reserved.isEmpty()) {
        throw e;
      }
      release(reserved.keySet().iterator().next()); // frees a descriptor for tests
      outOfFds = true;
      return open(name, reuseAddress);
    }
  }

  private boolean release(String name) throws IOException {
    NetworkChannel socket = reserved.remove(name);
    if (socket != null) {
      socket.close();
      outOfFds = false;
    }
    return true;
  }

  private static NetworkChannel bind(String name, boolean reuseAddress) throws IOException {
    String[] parts = name.split("/", -1);
    int port = Integer.parseInt(parts[1]);
    boolean tcp = parts[0].equals("tcp");
    NetworkChannel socket;
    if (parts[2].contains(".")) {
      var ipv4 = StandardProtocolFamily.INET; // Otherwise Java binds 0.0.0.0 for IPv6 too.
      socket = tcp ? SocketChannel.open(ipv4) : DatagramChannel.open(ipv4);
    } else {
      socket = tcp ? SocketChannel.open() : DatagramChannel.open();
    }
    try {
      return socket
          .setOption(StandardSocketOptions.SO_REUSEADDR, reuseAddress)
          .bind(
              parts[2].isEmpty()
                  ? new InetSocketAddress(port)
                  : new InetSocketAddress(InetAddress.ofLiteral(parts[2]), port))
          .setOption(StandardSocketOptions.SO_REUSEADDR, false);
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  @Override
  public void close() throws IOException {
    for (NetworkChannel socket : reserved.values()) {
      socket.close();
    }
    reserved.clear();
  }
}
