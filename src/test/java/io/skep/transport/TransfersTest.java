package io.skep.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.agent.transfer.Carrier;
import io.skep.agent.transfer.Link;
import io.skep.agent.transfer.NodeTransfers;
import io.skep.leader.nodework.NodeJob;
import io.skep.leader.nodework.TestJobs;
import io.skep.leader.nodework.Transfers;
import io.skep.model.NodeId;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentQuestion;
import io.skep.protocol.Cargo;
import io.skep.protocol.Ticket;
import io.skep.state.LiveView;
import io.skep.testdata.TestPki;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Two workers and a manager's relay, driven as the leader does. */
@Tag("integration")
@ParameterizedClass
@ValueSource(strings = {"m1", "w1", "w2"})
final class TransfersTest {
  private static final NodeId FROM = new NodeId("w1");
  private static final NodeId TO = new NodeId("w2");

  private interface Part {
    void play(Link link) throws IOException;
  }

  private record Play(String destination, Part sender, Part receiver) implements Cargo {}

  private static final class Player implements Carrier<Play> {
    @Override
    public Class<Play> cargoType() {
      return Play.class;
    }

    @Override
    public void send(Play play, Link link) throws IOException {
      play.sender().play(link);
    }

    @Override
    public void receive(Play play, Link link) throws IOException {
      play.receiver().play(link);
    }
  }

  @TempDir private Path folder;
  private final Relay relay = new Relay();
  private ControlPort port;

  /** The end that is the relay itself; another name if neither is. */
  @Parameter private NodeId manager;

  private final Map<NodeId, NodeTransfers> nodes = new ConcurrentHashMap<>();
  private final NodeJob job =
      TestJobs.of(new LiveView(), (node, question, _) -> ask(node, question));
  private final Transfers transfers = new Transfers(job, job.newClient());

  @BeforeEach
  void open() {
    TestPki pki = new TestPki(folder, "swarm");
    port = new ControlPort(pki.manager("m1"), _ -> true, relay.routes());
    String address = "127.0.0.1:" + port.address().getPort();
    for (NodeId node : List.of(FROM, TO)) {
      ControlClient client = port.client(pki.worker(node.value()));
      nodes.put(
          node,
          new NodeTransfers(
              ticket ->
                  relay.dial(
                      new Ticket(
                          ticket.id(), node.equals(manager) ? Ticket.LOCAL_RELAY : address, ""),
                      client),
              List.of(new Player())));
    }
  }

  @AfterEach
  void close() {
    nodes.values().forEach(NodeTransfers::close);
    port.close();
  }

  private CompletableFuture<Optional<AgentAnswer>> ask(NodeId node, AgentQuestion question) {
    NodeTransfers asked = nodes.get(node);
    if (asked == null) {
      return CompletableFuture.completedFuture(Optional.of(AgentAnswer.Unable.NOT_CONNECTED));
    }
    return question instanceof AgentQuestion.Transfer order
        ? asked.answer(order).thenApply(Optional::of)
        : CompletableFuture.completedFuture(
            Optional.of(asked.cancel((AgentQuestion.CancelTransfer) question)));
  }

  private Transfers.Outcome run(Part sender, Part receiver) {
    return transfers.run(FROM, TO, new Play("here", sender, receiver), (_, _) -> true);
  }

  private static void endless(Link link) throws IOException {
    while (true) {
      link.out().write(new byte[4096]);
      link.progress(1, 2);
    }
  }

  private static void drain(Link link) throws IOException {
    var _ = link.in().transferTo(OutputStream.nullOutputStream());
  }

  @Test
  void bytesArriveInBothDirections() {
    byte[] data = new byte[5_000_001];
    new Random(1).nextBytes(data);
    CompletableFuture<byte[]> arrived = new CompletableFuture<>();

    Transfers.Outcome outcome =
        run(
            link -> link.out().write(data, 0, data.length - link.in().read()),
            link -> {
              link.out().write(0);
              link.out().flush();
              arrived.complete(link.in().readAllBytes());
            });

    assertThat(outcome).isEqualTo(new Transfers.Outcome(data.length, "", null));
    assertThat(arrived.join()).isEqualTo(data);
  }

  @Test
  void theErrorIsThatOfTheEndWhichHasFailedFirst() {
    Part full =
        _ -> {
          throw new IOException("no space left on device");
        };

    Transfers.Outcome receiving = run(TransfersTest::endless, full);
    Transfers.Outcome sending = run(full, TransfersTest::drain);

    assertThat(receiving.error()).isEqualTo("w2: no space left on device");
    assertThat(receiving.failedOn()).isEqualTo(TO);
    assertThat(sending.failedOn()).isEqualTo(FROM);
  }

  @Test
  void aStreamThatBreaksOffIsNotTakenForAWholeOne() {
    CompletableFuture<Boolean> whole = new CompletableFuture<>();
    Part receiver =
        link -> {
          try {
            var _ = link.in().read();
            nodes.remove(FROM).close();
            drain(link);
            whole.complete(true);
          } finally {
            whole.complete(false);
          }
        };

    Transfers.Outcome outcome = run(TransfersTest::endless, receiver);

    assertThat(whole.join()).isFalse();
    assertThat(outcome.succeeded()).isFalse();
    assertThat(outcome.failedOn()).isNull();
  }

  @Test
  void bothEndsStopWhenTheTransferIsNoLongerWanted() throws InterruptedException {
    CountDownLatch stopped = new CountDownLatch(2);
    Play play =
        new Play(
            "here", noting(TransfersTest::endless, stopped), noting(TransfersTest::drain, stopped));

    Transfers.Outcome outcome = transfers.run(FROM, TO, play, (done, _) -> done == 0);

    stopped.await();
    assertThat(outcome.error()).isEqualTo("it was cancelled");
  }

  @Test
  void aLaterTransferToOnePlaceWaitsForTheEndOfTheEarlier() {
    CountDownLatch stopped = new CountDownLatch(1);
    CompletableFuture<Boolean> begun = new CompletableFuture<>();
    Part receiving =
        link -> {
          begun.complete(true);
          drain(link);
        };
    CompletableFuture<Transfers.Outcome> earlier =
        CompletableFuture.supplyAsync(
            () -> run(TransfersTest::endless, noting(receiving, stopped)),
            Thread::startVirtualThread);
    begun.join();

    Transfers.Outcome later = run(_ -> {}, _ -> assertThat(stopped.getCount()).isZero());

    assertThat(later.succeeded()).isTrue();
    assertThat(earlier.join().succeeded()).isFalse();
  }

  private static Part noting(Part part, CountDownLatch stopped) {
    return link -> {
      try {
        part.play(link);
      } finally {
        stopped.countDown();
      }
    };
  }
}
