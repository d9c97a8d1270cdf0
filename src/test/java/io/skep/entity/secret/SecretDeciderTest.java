package io.skep.entity.secret;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.entity.payload.PayloadCommand;
import io.skep.entity.payload.PayloadCommand.CreatePayload;
import io.skep.entity.payload.PayloadCommand.RemovePayload;
import io.skep.entity.payload.PayloadCommand.UpdatePayload;
import io.skep.entity.payload.PayloadRejection.InUse;
import io.skep.entity.payload.PayloadRejection.OnlyLabels;
import io.skep.entity.payload.SealedPayload;
import io.skep.entity.secret.SecretEvent.SecretCreated;
import io.skep.entity.secret.SecretEvent.SecretRemoved;
import io.skep.entity.secret.SecretEvent.SecretUpdated;
import io.skep.model.Decision;
import io.skep.model.EntityKind;
import io.skep.model.Meta;
import io.skep.model.ObjectRejection.NameTaken;
import io.skep.model.ObjectRejection.NotFound;
import io.skep.model.ObjectRejection.OutOfSequence;
import io.skep.model.SealedBytes;
import io.skep.model.spec.PayloadSpec;
import io.skep.model.spec.container.LogDriver;
import io.skep.testdata.Life;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The rules of a secret. */
final class SecretDeciderTest {
  private static final PayloadSpec SPEC = new PayloadSpec("one", Map.of("a", "b"), null, null);
  private static final SealedBytes PAYLOAD =
      new SealedBytes("sealed".getBytes(StandardCharsets.UTF_8));

  private final Life<PayloadCommand, SecretEvent, SealedPayload> secret =
      new Life<>(new SecretDecider("s1"));

  @Test
  void isAsItWasMadeAndMadeOnlyOnce() {
    assertThat(secret.tell(new CreatePayload(SPEC, PAYLOAD)))
        .isEqualTo(Decision.accept(new SecretCreated(SPEC, PAYLOAD)));
    assertThat(secret.state())
        .isEqualTo(new SealedPayload(SPEC, PAYLOAD, 1, Life.START, Life.START, false));
    assertThat(secret.tell(new CreatePayload(SPEC, PAYLOAD))).isEqualTo(Decision.noChange());
    assertThat(secret.tell(new CreatePayload(SPEC, new SealedBytes(new byte[1]))))
        .isEqualTo(Decision.refuse(new NameTaken(EntityKind.SECRET, "one")));
  }

  @Test
  void onlyLabelsChangeAndOnlyIfNobodyElseChangedThem() {
    secret.tell(new CreatePayload(SPEC, PAYLOAD));
    PayloadSpec labelled = SPEC.withLabels(Map.of("n", "1"));

    assertThat(secret.tell(new UpdatePayload(labelled, 1)))
        .isEqualTo(Decision.accept(new SecretUpdated(labelled)));
    assertThat(secret.state().revision()).isEqualTo(2);
    assertThat(secret.state().sealed()).isEqualTo(PAYLOAD);
    assertThat(secret.tell(new UpdatePayload(SPEC, 1)))
        .isEqualTo(Decision.refuse(new OutOfSequence()));
    for (PayloadSpec other :
        List.of(
            new PayloadSpec("two", null, null, null),
            new PayloadSpec("one", null, null, new LogDriver("golang", null)))) {
      assertThat(secret.tell(new UpdatePayload(other, 2)))
          .isEqualTo(Decision.refuse(new OnlyLabels()));
    }
  }

  @Test
  void whatIsGoneIsGoneOnce() {
    assertThat(secret.tell(new RemovePayload()))
        .isEqualTo(Decision.refuse(new NotFound(EntityKind.SECRET, "s1")));
    secret.tell(new CreatePayload(SPEC, PAYLOAD));

    assertThat(secret.tell(new RemovePayload())).isEqualTo(Decision.accept(new SecretRemoved()));
    assertThat(secret.state().removed()).isTrue();
    assertThat(secret.tell(new RemovePayload())).isEqualTo(Decision.noChange());
    assertThat(secret.tell(new UpdatePayload(SPEC, 1)))
        .isEqualTo(Decision.refuse(new NotFound(EntityKind.SECRET, "s1")));
    assertThat(secret.tell(new CreatePayload(SPEC, PAYLOAD)))
        .isEqualTo(Decision.refuse(new NameTaken(EntityKind.SECRET, "one")));
  }

  @Test
  void refusalsSpeakAsSwarmDoes() {
    assertThat(new InUse(EntityKind.SECRET, "one", List.of("web")).message())
        .isEqualTo("secret 'one' is in use by the following service: web");
    assertThat(new InUse(EntityKind.SECRET, "one", List.of("a", "b")).message())
        .isEqualTo("secret 'one' is in use by the following services: a, b");
    assertThat(new NameTaken(EntityKind.SECRET, "one").message())
        .isEqualTo("secret one already exists");
  }

  @Test
  void nothingOfThePayloadIsPrinted() {
    assertThat(new CreatePayload(SPEC, PAYLOAD).toString())
        .doesNotContain("115")
        .contains("sealed");
  }

  @Test
  void aHistoryBeginsWithTheCreation() {
    Meta meta =
        new Meta(Life.START, io.skep.model.Principal.system("test"), io.skep.model.Cause.event(1));
    assertThatThrownBy(() -> new SecretDecider("s1").apply(null, new SecretRemoved(), meta))
        .isInstanceOf(IllegalStateException.class);
  }
}
