package io.skep.multijvm.names;

import io.skep.testbed.Lan;
import io.skep.testbed.NetworkNamespace;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Map;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** The name server of the world around a swarm. It knows one address and one text. */
final class OutsideNameServer implements AutoCloseable {
  private final DatagramSocket udp;
  private final ServerSocket tcp;

  OutsideNameServer(Lan lan) {
    this(lan.outside());
  }

  /** Serves the same names somewhere else, such as in a container. */
  OutsideNameServer(NetworkNamespace where) {
    udp = Question.within(where, () -> new DatagramSocket(53));
    tcp = Question.within(where, () -> new ServerSocket(53));
    Thread.ofPlatform().daemon().start(this::receive);
    Thread.ofPlatform().daemon().start(this::accept);
  }

  private void receive() {
    while (!udp.isClosed()) {
      DatagramPacket packet = new DatagramPacket(new byte[512], 512);
      try {
        udp.receive(packet);
        packet.setData(answer(new Message(packet.getData())).toWire());
        udp.send(packet);
      } catch (IOException e) {
        // It is closed, or the client reports the missing answer.
      }
    }
  }

  private void accept() {
    while (!tcp.isClosed()) {
      try (Socket client = tcp.accept()) {
        Question.write(client, answer(Question.read(client)));
      } catch (IOException e) {
        // It is closed, or the client reports the missing answer.
      }
    }
  }

  private static Message answer(Message message) throws IOException {
    Name name = message.getQuestion().getName();
    int type = message.getQuestion().getType();
    String data =
        Map.of("www.example.test. A", "192.0.2.80", "mail.example.test. TXT", "v=spf1")
            .get(name + " " + Type.string(type));
    message.getHeader().setFlag(Flags.QR);
    message.getHeader().setFlag(Flags.AA);
    if (data == null) {
      message.getHeader().setRcode(Rcode.NXDOMAIN);
    } else {
      message.addRecord(
          Record.fromString(name, type, DClass.IN, 60, data, Name.root), Section.ANSWER);
    }
    return message;
  }

  @Override
  public void close() throws IOException {
    udp.close();
    tcp.close();
  }
}
