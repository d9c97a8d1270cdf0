package io.skep.multijvm.names;

import io.skep.testbed.NetworkNamespace;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Record;
import org.xbill.DNS.ReverseMap;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/**
 * A question to the resolver of a container.
 *
 * @param name an address if the type is PTR
 */
record Question(String name, String type, Transport transport) {
  private static final InetSocketAddress RESOLVER = new InetSocketAddress("127.0.0.11", 53);
  private static final int LIMIT_MILLIS = 5_000;
  private static final int LARGEST = 8_192;

  /** How it is sent; EDNS is UDP with room for a large answer. */
  enum Transport {
    UDP,
    EDNS,
    TCP
  }

  /** Asks once, from the network namespace of this thread. */
  Message ask() throws IOException {
    Name asked =
        type.equals("PTR") ? ReverseMap.fromAddress(name) : Name.fromString(name, Name.root);
    Message query = Message.newQuery(Record.newRecord(asked, Type.value(type), DClass.IN));
    if (transport == Transport.TCP) {
      try (Socket socket = new Socket()) {
        socket.connect(RESOLVER, LIMIT_MILLIS);
        write(socket, query);
        return read(socket);
      }
    }
    if (transport == Transport.EDNS) {
      query.addRecord(new OPTRecord(LARGEST, 0, 0), Section.ADDITIONAL);
    }
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.setSoTimeout(LIMIT_MILLIS);
      byte[] bytes = query.toWire();
      socket.send(new DatagramPacket(bytes, bytes.length, RESOLVER));
      DatagramPacket packet = new DatagramPacket(new byte[LARGEST], LARGEST);
      socket.receive(packet);
      return new Message(Arrays.copyOf(packet.getData(), packet.getLength()));
    }
  }

  static void write(Socket socket, Message message) throws IOException {
    byte[] bytes = message.toWire();
    socket
        .getOutputStream()
        .write(
            ByteBuffer.allocate(bytes.length + 2)
                .putShort((short) bytes.length)
                .put(bytes)
                .array());
  }

  static Message read(Socket socket) throws IOException {
    socket.setSoTimeout(LIMIT_MILLIS);
    DataInputStream input = new DataInputStream(socket.getInputStream());
    return new Message(input.readNBytes(input.readUnsignedShort()));
  }

  /** Does some work in another network namespace. */
  static <T> T within(NetworkNamespace namespace, Callable<T> work) {
    FutureTask<T> task = new FutureTask<>(work);
    namespace.thread("names", task).start();
    try {
      return task.get(5, TimeUnit.MINUTES);
    } catch (InterruptedException | ExecutionException | TimeoutException e) {
      throw new IllegalStateException(e);
    }
  }
}
