package io.skep.audit.webhook;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.skep.audit.history.EventHistory;
import io.skep.audit.webhook.Receiver.Message;
import io.skep.entity.payload.PayloadCommand;
import io.skep.entity.subscription.EventSelection;
import io.skep.entity.subscription.Progress;
import io.skep.entity.subscription.SubscriptionCommand;
import io.skep.entity.subscription.SubscriptionCommand.CreateSubscription;
import io.skep.entity.subscription.SubscriptionCommand.Redeliver;
import io.skep.entity.subscription.SubscriptionCommand.RemoveSubscription;
import io.skep.entity.subscription.SubscriptionSpec;
import io.skep.entity.subscription.Undelivered;
import io.skep.model.Cause;
import io.skep.model.ConfigId;
import io.skep.model.Decrypter;
import io.skep.model.IdSource;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.model.Sealed;
import io.skep.model.SealedBytes;
import io.skep.model.SubscriptionId;
import io.skep.model.spec.PayloadSpec;
import io.skep.simulation.InMemoryCommands;
import io.skep.simulation.InMemoryLog;
import io.skep.state.LiveView;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each event gets to the receiver, whatever state that is in, or is listed as undelivered. */
@Tag("integration")
final class WebhooksTest {
  private static final String SECRET = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw";
  private static final SubscriptionId CI = new SubscriptionId("ci");

  private final LiveView view = new LiveView();
  private final InMemoryCommands commands = new InMemoryCommands(view);
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();
  private final Plain opener = new Plain();
  private final Webhooks webhooks =
      new Webhooks(
          new Webhooks.Context(
              view,
              new EventHistory(new InMemoryLog(commands)),
              commands,
              opener,
              InstantSource.system(),
              new IdSource(new Random(1))),
          failures::add);
  private Receiver receiver;

  /** Returns payloads as they are. */
  private static final class Plain implements Decrypter {
    final AtomicBoolean failsOnce = new AtomicBoolean();

    @Override
    public String decrypt(Sealed sealed) {
      return sealed.base64();
    }

    @Override
    public Optional<byte[]> decryptPayload(String object, SealedBytes sealed) {
      if (failsOnce.getAndSet(false)) {
        throw new IllegalStateException("planted");
      }
      return Optional.of(sealed.bytes());
    }
  }

  @BeforeEach
  void start() throws IOException {
    receiver = Receiver.start(SECRET, 0);
    webhooks.start();
  }

  @AfterEach
  void stop() {
    webhooks.stop();
    receiver.close();
  }

  @Test
  void aDeliveryThatFailsIsReportedAndStartsAgain() {
    opener.failsOnce.set(true);
    subscribe(CI, receiver.url(), 60);
    long written = write("a");

    await().until(() -> receiver.taken().contains(written));
    assertThat(failures).singleElement().hasFieldOrPropertyWithValue("message", "planted");
  }

  @Test
  void eventsComeInOrderAndNeverAboutTheirOwnDelivery() {
    write("before");
    subscribe(CI, receiver.url(), 60);
    List<Long> written = List.of(write("a"), write("b"), write("c"));

    await().until(() -> receiver.taken().size() == 3);
    await().until(() -> progress().cursor() >= written.getLast());
    long last = write("d");
    await().until(() -> receiver.taken().contains(last));
    assertThat(receiver.taken())
        .containsExactly(written.get(0), written.get(1), written.get(2), last);
    assertThat(receiver.messages())
        .extracting(Message::type)
        .containsOnly("io.skep.config-created.v1");
  }

  @Test
  void anEventThatIsRefusedComesAgainWithTheSameIdBeforeTheNext() {
    receiver.answer(500);
    subscribe(CI, receiver.url(), 60);
    long first = write("a");
    long second = write("b");
    await().until(() -> !receiver.messages().isEmpty());
    receiver.answer(204);

    await().until(() -> receiver.taken().equals(List.of(first, second)));
    assertThat(receiver.messages().stream().filter(each -> each.index() == first))
        .hasSizeGreaterThan(1)
        .extracting(Message::id)
        .containsOnly("ci-" + first);
    assertThat(progress().undelivered()).isEmpty();
  }

  @Test
  void whatADeadReceiverMissesIsListedAndCanBeSentAgain() throws IOException {
    int port = receiver.port();
    String url = receiver.url();
    receiver.close();
    subscribe(CI, url, 1);
    long missed = write("a");
    await().until(() -> !progress().undelivered().isEmpty());
    assertThat(progress().undelivered())
        .extracting(Undelivered::index, Undelivered::reason)
        .containsExactly(tuple(missed, "cannot connect"));

    receiver = Receiver.start(SECRET, port);
    long next = write("b");
    await().until(() -> receiver.taken().equals(List.of(next)));
    tell(CI, new Redeliver());
    await().until(() -> receiver.taken().equals(List.of(next, missed)));
    await().until(() -> progress().undelivered().isEmpty());
  }

  @Test
  void goneEndsTheDeliveryUntilAUserWantsItAgain() {
    receiver.answer(410);
    subscribe(CI, receiver.url(), 60);
    long first = write("a");
    await().until(() -> progress().stopped() != null);
    assertThat(progress().stopped()).isEqualTo("the endpoint answered 410");

    receiver.answer(204);
    long second = write("b");
    assertThat(receiver.messages()).hasSize(1);
    tell(CI, new Redeliver());
    await().until(() -> receiver.taken().equals(List.of(first, second)));
  }

  /** The receiver that does not answer holds one thread, and neither the log nor the others. */
  @Test
  void aSilentReceiverDelaysNobodyElse() throws IOException {
    try (Receiver silent = Receiver.start(SECRET, 0)) {
      silent.answer(Receiver.SILENT);
      subscribe(new SubscriptionId("silent"), silent.url(), 60);
      subscribe(CI, receiver.url(), 60);
      for (int i = 0; i < 200; i++) {
        write("c" + i);
      }
      await().until(() -> receiver.taken().size() == 200);
      // Each timeout repeats the first event.
      await().until(() -> !silent.messages().isEmpty());
      assertThat(silent.messages())
          .extracting(Receiver.Message::index)
          .containsOnly(receiver.taken().getFirst());
    }
  }

  @Test
  void theNextLeaderGoesOnFromTheCursor() {
    subscribe(CI, receiver.url(), 60);
    long first = write("a");
    await().until(() -> progress().cursor() == first);
    webhooks.stop();
    long second = write("b");
    assertThat(receiver.taken()).containsExactly(first);

    webhooks.start();
    await().until(() -> receiver.taken().equals(List.of(first, second)));
  }

  @Test
  void aRemovedSubscriptionGetsNothing() {
    subscribe(CI, receiver.url(), 60);
    long first = write("a");
    await().until(() -> progress().cursor() == first);
    tell(CI, new RemoveSubscription());
    write("b");
    subscribe(new SubscriptionId("next"), receiver.url(), 60);
    long third = write("c");

    await().until(() -> receiver.taken().size() > 1);
    assertThat(receiver.taken()).containsExactly(first, third);
  }

  private Progress progress() {
    return view.current().shared().subscriptions().get(CI).value().progress();
  }

  private void subscribe(SubscriptionId id, String url, long retrySeconds) {
    SubscriptionSpec spec =
        new SubscriptionSpec(
            id.value(),
            new EventSelection(null, null, null, false),
            new SubscriptionSpec.Webhook(url, retrySeconds));
    SealedBytes secret = new SealedBytes(SECRET.getBytes(StandardCharsets.US_ASCII));
    tell(id, new CreateSubscription(spec, commands.size(), secret));
  }

  private void tell(SubscriptionId id, SubscriptionCommand command) {
    assertThat(commands.subscription(id, command, meta())).isCompleted();
  }

  private long write(String name) {
    ConfigId id = new ConfigId(name);
    assertThat(
            commands.config(
                id,
                new PayloadCommand.CreatePayload(
                    new PayloadSpec(name, Map.of(), null, null), new SealedBytes(new byte[] {1})),
                meta()))
        .isCompleted();
    return view.current().shared().configs().get(id).index();
  }

  private static Meta meta() {
    return new Meta(
        InstantSource.system().instant(), Principal.system("test"), Cause.command("r1", "test"));
  }
}
