package io.skep.transport;

import static io.skep.testbed.Wait.await;
import static io.skep.transport.ControlPort.whoAmI;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.access.Access;
import io.skep.ca.Credentials;
import io.skep.ca.JoinTrust;
import io.skep.model.NodeId;
import io.skep.protocol.Frame;
import io.skep.protocol.FrameStream;
import io.skep.protocol.SessionActor;
import io.skep.testbed.Wait;
import io.skep.testdata.TestPki;
import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.http.javadsl.ConnectionContext;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.ServerBinding;
import org.apache.pekko.http.javadsl.model.AttributeKeys;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Channels beside HTTP, which is all that earlier releases speak. */
@Tag("integration")
final class ChannelsTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  @TempDir private Path folder;
  private TestPki pki;
  private ControlPort port;
  private final BlockingQueue<Object> atManager = new LinkedBlockingQueue<>();
  private final CompletableFuture<FrameStream.Sender> fromManager = new CompletableFuture<>();
  private final AtomicInteger stuck = new AtomicInteger();

  @BeforeEach
  void open() {
    pki = new TestPki(folder, "swarm");
    port =
        new ControlPort(
            pki.manager("m1"),
            peer -> true,
            whoAmI()
                .with(
                    "POST",
                    "/echo",
                    Access.MEMBER,
                    request -> request.json(String.class).thenApply(ControlJson::ok))
                .with(
                    "GET",
                    "/stuck",
                    Access.MEMBER,
                    request -> {
                      stuck.incrementAndGet();
                      return new CompletableFuture<>();
                    })
                .with(
                    "GET",
                    "/session",
                    Access.MEMBER,
                    request ->
                        CompletableFuture.completedFuture(
                            request.upgradeToSession(end(fromManager, atManager)))));
  }

  @AfterEach
  void close() {
    port.close();
  }

  private SessionActor<FrameStream.Event> end(
      CompletableFuture<FrameStream.Sender> out, BlockingQueue<Object> got) {
    Behavior<FrameStream.Event> noting =
        Behaviors.receiveMessage(
            event -> {
              switch (event) {
                case FrameStream.Event.Opened it -> it.done().run();
                case FrameStream.Event.Closed it -> got.add(it);
                case FrameStream.Event.Received it -> {
                  got.add(it.frame());
                  it.done().run();
                }
              }
              return Behaviors.same();
            });
    return new SessionActor<>(
        frames -> {
          out.complete(frames);
          return CompletableFuture.completedFuture(Adapter.spawnAnonymous(port.system(), noting));
        },
        event -> event);
  }

  private static Object next(BlockingQueue<Object> got) throws InterruptedException {
    return got.poll(Wait.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  private void exchangeFrames(ControlClient client, InetSocketAddress manager)
      throws InterruptedException {
    BlockingQueue<Object> atAgent = new LinkedBlockingQueue<>();
    CompletableFuture<FrameStream.Sender> fromAgent = new CompletableFuture<>();
    await(client.session(manager, "/session", LIMIT, end(fromAgent, atAgent)));
    Frame large = new Frame.Role("ü".repeat(200_000));
    await(fromManager).send(large);
    assertThat(next(atAgent)).isEqualTo(large);

    List<Frame> beats =
        IntStream.range(0, 500)
            .<Frame>mapToObj(i -> new Frame.Heartbeat(true, Instant.ofEpochMilli(i)))
            .toList();
    beats.forEach(await(fromAgent)::send);
    for (Frame beat : beats) {
      assertThat(next(atManager)).isEqualTo(beat);
    }
    await(fromAgent).end();
    assertThat(next(atManager)).isInstanceOf(FrameStream.Event.Closed.class);
  }

  @Test
  void aSessionKeepsTheOrderOfItsFrames() throws InterruptedException {
    exchangeFrames(port.client(pki.worker("w1")), port.address());
  }

  @Test
  void theLastFrameArrivesBeforeTheEnd() throws InterruptedException {
    CompletableFuture<FrameStream.Sender> out = new CompletableFuture<>();
    await(
        port.client(pki.worker("w1"))
            .session(port.address(), "/session", LIMIT, end(out, new LinkedBlockingQueue<>())));
    await(out).send(new Frame.Stop());
    await(out).end();
    assertThat(next(atManager)).isEqualTo(new Frame.Stop());
    assertThat(next(atManager)).isInstanceOf(FrameStream.Event.Closed.class);
  }

  @Test
  void aNodeOfAnEarlierReleaseIsServed() throws InterruptedException {
    ControlClient earlier = port.client(pki.worker("w1")).withoutChannels();
    assertThat(await(earlier.get(port.address(), "/member", String.class))).isEqualTo("w1 worker");
    assertThatThrownBy(() -> await(earlier.get(port.address(), "/manager", String.class)))
        .hasCauseInstanceOf(ControlException.class);
    exchangeFrames(earlier, port.address());
  }

  @Test
  void aManagerOfAnEarlierReleaseIsAskedByHttp() throws InterruptedException {
    SSLContext tls = pki.manager("m2").context(peer -> true);
    ServerBinding earlier =
        await(
            Http.get(port.system())
                .newServerAt("127.0.0.1", 0)
                .enableHttps(ConnectionContext.httpsServer(() -> Credentials.serverEngine(tls)))
                .bindSync(
                    request ->
                        request
                            .getAttribute(AttributeKeys.webSocketUpgrade)
                            .map(
                                upgrade ->
                                    upgrade.handleMessagesWith(
                                        FrameStream.webSocketFlow(end(fromManager, atManager))))
                            .orElse(ControlJson.ok("earlier"))));
    assertThat(await(port.client(pki.worker("w1")).get(earlier.localAddress(), "/", String.class)))
        .isEqualTo("earlier");
    exchangeFrames(port.client(pki.worker("w2")), earlier.localAddress());
  }

  @Test
  void manyRequestsShareAFewChannelsAndGetTheirOwnResponses() {
    ControlClient client = port.client(pki.worker("w1"));
    List<String> texts = IntStream.range(0, 200).mapToObj(i -> "x".repeat(i * i)).toList();
    var answers =
        texts.stream()
            .map(text -> client.post(port.address(), "/echo", text, String.class))
            .toList();
    assertThat(answers.stream().map(Wait::await)).isEqualTo(texts);
    assertThat(port.server().connectionCount(new NodeId("w1")))
        .isBetween(1, Timeouts.MAX_CONNECTIONS);
  }

  @Test
  void aRequestTooLargeForAChannelArrivesAllTheSame() {
    String text = "x".repeat(CallCodec.MAX_REQUEST_BYTES - 10);
    assertThat(
            await(port.client(pki.worker("w1")).post(port.address(), "/echo", text, String.class)))
        .isEqualTo(text);
  }

  @Test
  void aRequestWhoseChannelBreaksIsNeitherRepeatedNorSaidToBeUnsent() {
    ControlClient client = port.client(pki.worker("w1"));
    var answer = client.get(port.address(), "/stuck", String.class);
    Wait.await().until(() -> stuck.get() == 1);
    port.server().disconnect(new NodeId("w1"));
    assertThatThrownBy(() -> await(answer))
        .cause()
        .isInstanceOf(IOException.class)
        .isNotInstanceOf(ConnectException.class);
    assertThat(await(client.get(port.address(), "/member", String.class))).isEqualTo("w1 worker");
    assertThat(stuck).hasValue(1);
  }

  @Test
  void aRemovedManagerIsNotObeyedInAnOpenSession() throws InterruptedException {
    Credentials worker = pki.worker("w1");
    BlockingQueue<Object> got = new LinkedBlockingQueue<>();
    await(
        port.client(worker)
            .session(port.address(), "/session", LIMIT, end(new CompletableFuture<>(), got)));
    worker.blockNodes(Set.of(new NodeId("m1")));
    await(fromManager).send(new Frame.Again());
    assertThat(next(got))
        .isEqualTo(new FrameStream.Event.Closed("node m1 is not allowed here any more"));
  }

  @Test
  void noSessionBeginsWithoutACertificate() {
    ControlClient nobody =
        ControlClient.forJoining(port.system(), JoinTrust.unverified(), ControlPort.SETTINGS);
    assertThatThrownBy(
            () ->
                await(
                    nobody.session(
                        port.address(),
                        "/session",
                        LIMIT,
                        end(new CompletableFuture<>(), atManager))))
        .hasCauseInstanceOf(ControlException.class);
    assertThat(fromManager).isNotDone();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"7fffffff", "ffffffff", "00000000", "000000047fffffff", "000000050000000158"})
  void nonsenseEndsItsChannelOnly(String hex) throws IOException {
    ControlSocket socket =
        new Channels(JoinTrust.unverified(), peer -> true, LIMIT).open(port.address(), LIMIT);
    socket.tls().getOutputStream().write(HexFormat.of().parseHex(hex));
    assertThatThrownBy(() -> socket.read(1024)).isInstanceOf(EOFException.class);
    socket.close();
    assertThat(await(port.client(pki.worker("w1")).get(port.address(), "/member", String.class)))
        .isEqualTo("w1 worker");
  }
}
