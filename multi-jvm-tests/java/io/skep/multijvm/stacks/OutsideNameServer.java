package io.skep.multijvm.stacks;

import io.skep.testbed.Lan;
import io.skep.testbed.NetworkNamespace;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/**
 * The hosts' name server, which knows only {@code outside.example.test}. Without one, programs
 * would wait for a timeout whenever they ask for a task that is gone.
 */
record OutsideNameServer(DatagramSocket socket) implements AutoCloseable {
  private static final Name KNOWN = Name.fromConstantString("outside.example.test.");

  static OutsideNameServer start(NetworkNamespace outside) {
    var server =
        new OutsideNameServer(
            Threads.in(outside, () -> new DatagramSocket(new InetSocketAddress(Lan.OUTSIDE, 53))));
    Thread.ofPlatform().daemon().start(server::serve);
    return server;
  }

  private void serve() {
    while (!socket.isClosed()) {
      try {
        DatagramPacket packet = new DatagramPacket(new byte[4096], 4096);
        socket.receive(packet);
        packet.setData(answer(new Message(packet.getData())).toWire());
        socket.send(packet);
      } catch (IOException e) {
        // Closed, or the host is out of reach and will ask again.
      }
    }
  }

  private Message answer(Message query) {
    Message answer = new Message(query.getHeader().getID());
    answer.getHeader().setFlag(Flags.QR);
    answer.getHeader().setFlag(Flags.RA);
    answer.addRecord(query.getQuestion(), Section.QUESTION);
    if (!query.getQuestion().getName().equals(KNOWN)) {
      answer.getHeader().setRcode(Rcode.NXDOMAIN);
    } else if (query.getQuestion().getType() == Type.A) {
      answer.addRecord(new ARecord(KNOWN, DClass.IN, 0, socket.getLocalAddress()), Section.ANSWER);
    }
    return answer;
  }

  @Override
  public void close() {
    socket.close();
  }
}
