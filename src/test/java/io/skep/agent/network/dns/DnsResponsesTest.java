package io.skep.agent.network.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.agent.network.state.ToldSwarm;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.ReverseMap;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** The records that a container gets for each kind of name. */
final class DnsResponsesTest {
  private final ToldSwarm swarm =
      new ToldSwarm()
          .service("mq", "10.0.1.2", "queue")
          .ready("mq.1", 1, "10.0.1.3", "mq-1", "pool", "0123456789ab")
          .ready("mq.2", 2, "10.0.1.4", "mq-2", "pool", "Mail.example.test")
          .unready("mq.3", 3, "10.0.1.5", "mq-3", "pool")
          .unready("stopped", 1, "10.0.1.10", "pool")
          .service("idle", "10.0.1.6", "queue", "moved")
          .service("db", "10.0.1.7")
          .ready("db.1", 1, "10.0.1.8", "db")
          .unready("db.2", 2, "10.0.1.9", "db")
          .service("web", "10.0.2.2", "moved", "site", "db.back")
          .ready("web.1", 1, "10.0.2.3")
          .service("tool", "10.0.3.2", "site")
          .ready("tool.1", 1, "10.0.3.3");

  private static Message question(String name, int type) throws IOException {
    Name asked = type == Type.PTR ? ReverseMap.fromAddress(name) : Name.fromString(name, Name.root);
    return Message.newQuery(Record.newRecord(asked, type, DClass.IN));
  }

  private Optional<byte[]> ask(Message question, boolean overTcp) {
    return DnsResponses.resolve(
        question, swarm.names(), ToldSwarm.NETWORKS, Map.of("linked", "mq-2"), overTcp);
  }

  @ParameterizedTest
  @CsvSource({
    "mq-2, A, 10.0.1.4",
    "MQ-2.Back, A, 10.0.1.4",
    "Linked, A, 10.0.1.4",
    "0123456789ab, A, 10.0.1.3",
    "mail.example.test, A, 10.0.1.4",
    "mail.example.test.back, A, 10.0.1.4",
    "tasks.queue.back, A, 10.0.1.3 10.0.1.4",
    // A shared name leads to those that are ready; a name of its own also to a task that starts.
    "pool, A, 10.0.1.3 10.0.1.4",
    "db, A, 10.0.1.7 10.0.1.8",
    "mq-3, A, 10.0.1.5",
    // A service without tasks gives way to one with the same alias, in any network.
    "idle, A, 10.0.1.6",
    "queue, A, 10.0.1.2",
    "moved, A, 10.0.2.2",
    // Internal networks are searched last, and whole names before those with a network.
    "site, A, 10.0.2.2",
    "site.admin, A, 10.0.3.2",
    "db.back, A, 10.0.2.2",
    "web.1, AAAA, fd02:0:0:0:0:0:0:3",
    "mq, AAAA, ''",
    "mail.example.test, MX, ''",
    "10.0.1.4, PTR, mq.2.back.",
    "fd02::3, PTR, web.1.front.",
  })
  void namesOfTheSwarmAreAnswered(String name, String type, String expected) throws IOException {
    Message answer = new Message(ask(question(name, Type.value(type)), false).orElseThrow());
    assertThat(answer.getRcode()).isEqualTo(Rcode.NOERROR);
    assertThat(
            answer.getSection(Section.ANSWER).stream()
                .map(Record::rdataToString)
                .sorted()
                .collect(Collectors.joining(" ")))
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "mail, A",
    "stopped, A",
    "tasks.mq-1, A",
    "mq.front, A",
    "example.test, MX",
    "mail.example.test, TXT",
    "mail.example.test, SOA",
    "mq, SRV",
    "10.0.1.99, PTR"
  })
  void otherQuestionsAreForOtherServers(String name, String type) throws IOException {
    assertThat(ask(question(name, Type.value(type)), false)).isEmpty();
  }

  @Test
  void anAddressInAnotherNetworkHasNoName() throws IOException {
    assertThat(
            DnsResponses.resolve(
                question("10.0.1.4", Type.PTR), swarm.names(), List.of("front"), Map.of(), false))
        .isEmpty();
  }

  @Test
  void aNameThatIsTooLongForDnsIsLeftOut() throws IOException {
    swarm.ready("x".repeat(64), 1, "10.0.1.20");
    assertThat(ask(question("10.0.1.20", Type.PTR), false)).isEmpty();
  }

  /** An answer that did not fit had no address at all, and older musl never asks over TCP. */
  @Test
  void aLargeAnswerHasAsManyAddressesAsFit() throws IOException {
    swarm.roundRobin("many");
    IntStream.range(100, 160).forEach(i -> swarm.ready("many." + i, 1, "10.0.1." + i));
    Message question = question("many", Type.A);
    byte[] cut = ask(question, false).orElseThrow();
    assertThat(cut).hasSizeLessThanOrEqualTo(512);
    assertThat(new Message(cut).getHeader().getFlag(Flags.TC)).isTrue();
    assertThat(new Message(cut).getSection(Section.ANSWER)).hasSize(30);
    assertThat(new Message(ask(question, true).orElseThrow()).getSection(Section.ANSWER))
        .hasSize(60);
    question.addRecord(new OPTRecord(1232, 0, 0), Section.ADDITIONAL);
    assertThat(new Message(ask(question, false).orElseThrow()).getSection(Section.ANSWER))
        .hasSize(60);
  }
}
