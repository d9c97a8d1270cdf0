package io.skep.agent.network.dns;

import io.skep.agent.network.dns.NetworkNames.Match;
import io.skep.model.spec.DualStack;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.xbill.DNS.AAAARecord;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.PTRRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.ReverseMap;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** Builds the DNS responses for the names of the swarm's services and tasks. */
public final class DnsResponses {
  private static final long TTL_SECONDS = 1;

  /**
   * How long clients may keep using an address after it is removed from DNS: the TTL, plus the
   * second or two after which HAProxy and nginx resolve again when configured to.
   */
  public static final Duration CLIENT_CACHE_TIME = Duration.ofSeconds(TTL_SECONDS + 2);

  private static final int MAX_UDP_BYTES_WITHOUT_EDNS = 512;

  /** The size of a record without its data, if its name is a pointer to the question's. */
  private static final int RECORD_HEADER_BYTES = 12;

  private DnsResponses() {}

  static Optional<Message> tryParse(byte[] wire) {
    try {
      return Optional.of(new Message(wire));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /**
   * Answers a client in these networks; empty if the query must be forwarded. As in Docker, TXT,
   * SRV and similar queries are always forwarded, as a host name or alias is often a public name
   * too. {@code links} maps the client's {@code --link} aliases, in lower case, to their targets.
   */
  static Optional<byte[]> resolve(
      Message request,
      NameTable names,
      Collection<String> networks,
      Map<String, String> links,
      boolean overTcp) {
    Record question = request.getQuestion();
    if (question == null) {
      return Optional.empty();
    }
    String queriedName = question.getName().toString(true);
    String name = links.getOrDefault(queriedName.toLowerCase(Locale.ROOT), queriedName);
    Optional<List<Record>> records =
        switch (question.getType()) {
          case Type.PTR -> reverseLookup(question.getName(), names, networks);
          // An MX query gets an empty answer, so that mail goes to the name's own address.
          case Type.A, Type.AAAA, Type.ANY, Type.MX ->
              addresses(question, names.find(networks, name));
          default -> Optional.empty();
        };
    return records.map(all -> answer(request, all, overTcp));
  }

  static byte[] error(Message request, int code) {
    return emptyResponse(request, code).toWire();
  }

  private static byte[] answer(Message request, List<Record> records, boolean overTcp) {
    Message answer = emptyResponse(request, Rcode.NOERROR);
    answer.getHeader().setFlag(Flags.AA);
    OPTRecord edns = request.getOPT();
    int udpLimit =
        edns == null
            ? MAX_UDP_BYTES_WITHOUT_EDNS
            : Math.max(MAX_UDP_BYTES_WITHOUT_EDNS, edns.getPayloadSize());
    int remainingBytes = (overTcp ? Message.MAXLENGTH : udpLimit) - answer.toWire().length;
    // Truncates here: dnsjava would drop all records, and some clients never retry over TCP.
    for (Record each : records) {
      remainingBytes -= RECORD_HEADER_BYTES + each.rdataToWireCanonical().length;
      if (remainingBytes < 0) {
        answer.getHeader().setFlag(Flags.TC);
        break;
      }
      answer.addRecord(each, Section.ANSWER);
    }
    return answer.toWire();
  }

  private static Message emptyResponse(Message request, int code) {
    Message answer = new Message(request.getHeader().getID());
    answer.getHeader().setFlag(Flags.QR);
    answer.getHeader().setFlag(Flags.RA);
    if (request.getHeader().getFlag(Flags.RD)) {
      answer.getHeader().setFlag(Flags.RD);
    }
    answer.getHeader().setRcode(code);
    Record question = request.getQuestion();
    if (question != null) {
      answer.addRecord(question, Section.QUESTION);
    }
    return answer;
  }

  private static Optional<List<Record>> addresses(Record question, List<Match> matches) {
    if (matches.isEmpty()) {
      return Optional.empty();
    }
    // Uses only the first network with records, as a client connects through one network.
    List<Record> records =
        matches.stream()
            .map(each -> records(question, each))
            .filter(each -> !each.isEmpty())
            .findFirst()
            .orElseGet(ArrayList::new);
    Collections.shuffle(records);
    return Optional.of(records);
  }

  private static List<Record> records(Record question, Match match) {
    Name name = question.getName();
    List<Record> records = new ArrayList<>();
    for (String address : match.addresses()) {
      if (question.getType() == Type.A || question.getType() == Type.ANY) {
        records.add(new ARecord(name, DClass.IN, TTL_SECONDS, InetAddress.ofLiteral(address)));
      }
      String ipv6 = DualStack.ipv6(match.network().pools(), address);
      if (question.getType() == Type.AAAA && !ipv6.isEmpty()) { // empty in IPv4-only networks
        records.add(new AAAARecord(name, DClass.IN, TTL_SECONDS, InetAddress.ofLiteral(ipv6)));
      }
    }
    return records;
  }

  private static Optional<List<Record>> reverseLookup(
      Name name, NameTable names, Collection<String> networks) {
    try {
      Optional<String> hostname = names.reverseLookup(networks, ReverseMap.fromName(name));
      if (hostname.isEmpty()) {
        return Optional.empty();
      }
      Name target = Name.fromString(hostname.get(), Name.root);
      return Optional.of(List.of(new PTRRecord(name, DClass.IN, TTL_SECONDS, target)));
    } catch (IOException e) {
      return Optional.empty(); // Not an address, or not a valid DNS name.
    }
  }
}
