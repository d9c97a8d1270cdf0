package io.skep.agent.network.dns;

import static io.skep.fuzz.Laws.require;
import static io.skep.fuzz.Laws.requireEqual;

import io.skep.agent.network.state.ToldSwarm;
import io.skep.fuzz.FuzzTarget;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.ReverseMap;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** Answers the query of a container. The library parses it; names and sizes are Skep's. */
public final class DnsTarget implements FuzzTarget {
  private static final int PLAIN_UDP = 512;

  private final NameTable names = swarm().names();

  private static ToldSwarm swarm() {
    ToldSwarm swarm = new ToldSwarm().service("web", "10.0.2.2", "site");
    for (int slot = 1; slot <= 40; slot++) {
      swarm.ready("web." + slot, 1, "10.0.2." + (slot + 2), "pool");
    }
    return swarm;
  }

  @Override
  public List<byte[]> seeds() throws IOException {
    Message large = query(Name.fromString("tasks.web."), Type.AAAA);
    large.addRecord(new OPTRecord(1_232, 0, 0), Section.ADDITIONAL);
    return Stream.of(
            query(Name.fromString("Web.front."), Type.A),
            query(Name.fromString("pool."), Type.ANY),
            query(Name.fromString("linked."), Type.MX),
            query(ReverseMap.fromAddress("10.0.2.3"), Type.PTR),
            query(ReverseMap.fromAddress("fd02::3"), Type.PTR),
            large)
        .map(Message::toWire)
        .toList();
  }

  private static Message query(Name name, int type) {
    Message query = new Message(7);
    query.addRecord(Record.newRecord(name, type, DClass.IN), Section.QUESTION);
    return query;
  }

  @Override
  public List<String> words() {
    return List.of("\u00c0\14", "\5tasks", "\3web", "\1.", "\0\1", "\0\14", "\0\51", "\0\u00fa");
  }

  @Override
  public boolean accepts(byte[] input) throws IOException {
    Optional<Message> query = DnsResponses.tryParse(input);
    if (query.isEmpty()) {
      return false;
    }
    Message asked = query.get();
    byte[] wire =
        DnsResponses.resolve(asked, names, ToldSwarm.NETWORKS, Map.of("linked", "site"), false)
            .orElseGet(() -> DnsResponses.error(asked, Rcode.NXDOMAIN));
    int room = asked.getOPT() == null ? 0 : asked.getOPT().getPayloadSize();
    require(wire.length <= Math.max(PLAIN_UDP, room), "an answer fits the client's buffer");
    Message answer = new Message(wire);
    requireEqual(answer.getHeader().getID(), asked.getHeader().getID(), "it has the query's id");
    requireEqual(answer.getQuestion(), asked.getQuestion(), "it repeats the question");
    return true;
  }
}
