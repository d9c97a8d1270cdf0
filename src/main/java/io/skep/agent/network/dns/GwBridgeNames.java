package io.skep.agent.network.dns;

import io.skep.agent.engine.NetworkEngine;
import io.skep.agent.engine.NetworkedContainer;
import java.io.IOException;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.ReverseMap;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/**
 * The DNS names that the engine would resolve to addresses in {@code docker_gwbridge}. They must be
 * hidden, as all overlay containers of a node share that bridge but cannot reach each other in it.
 *
 * @param names in lower case, including the reverse-lookup names of the addresses
 */
record GwBridgeNames(Set<String> names) {
  /** The engine's DNS resolver, queried from inside a container. */
  interface Resolver {
    byte[] query(byte[] query) throws IOException;
  }

  static GwBridgeNames of(List<NetworkedContainer> containers) {
    Set<String> names = new HashSet<>();
    for (NetworkedContainer container : containers) {
      // its names in docker_gwbridge
      container.gatewayNames().forEach(name -> names.add(name.toLowerCase(Locale.ROOT)));
      String address =
          container.addresses().get(NetworkEngine.MESH_NETWORK_ID); // its docker_gwbridge address
      if (address != null && !container.gatewayNames().isEmpty()) {
        names.add(ReverseMap.fromAddress(InetAddress.ofLiteral(address)).toString(true));
      }
    }
    return new GwBridgeNames(names);
  }

  /** Whether a container's query must not be forwarded to the engine unchanged. */
  boolean mustHide(Message request, NetworkedContainer client) {
    Record question = request.getQuestion();
    String name =
        question == null ? "" : question.getName().toString(true).toLowerCase(Locale.ROOT);
    return !client.gatewayNames().isEmpty()
        && names.contains(name)
        && !client.links().containsKey(name);
  }

  /** Tries {@code NAME.NETWORK} in the container's non-overlay networks; empty if none has it. */
  static Optional<byte[]> resolveInLocalNetworks(
      Message request, NetworkedContainer client, Resolver engine) {
    Record question = request.getQuestion();
    if (!List.of(Type.A, Type.AAAA, Type.MX).contains(question.getType())) {
      return Optional.empty();
    }
    for (String network : client.localNetworks()) {
      try {
        Name qualified = Name.fromString(question.getName() + network + ".");
        Message answer =
            new Message(engine.query(Message.newQuery(question.withName(qualified)).toWire()));
        if (answer.getRcode() == Rcode.NOERROR) {
          Message response = new Message(DnsResponses.error(request, Rcode.NOERROR));
          for (Record each : answer.getSection(Section.ANSWER)) {
            response.addRecord(each.withName(question.getName()), Section.ANSWER);
          }
          return Optional.of(response.toWire());
        }
      } catch (IOException e) {
        // A timeout: the engine does not know the name there, and has asked upstream.
      }
    }
    return Optional.empty();
  }
}
