package io.skep.entity.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.config.ConfigEvent.ConfigCreated;
import io.skep.entity.config.ConfigEvent.ConfigRemoved;
import io.skep.entity.config.ConfigEvent.ConfigUpdated;
import io.skep.entity.payload.PayloadCommand;
import io.skep.entity.payload.PayloadCommand.CreatePayload;
import io.skep.entity.payload.PayloadCommand.RemovePayload;
import io.skep.entity.payload.PayloadCommand.UpdatePayload;
import io.skep.entity.payload.PayloadRejection.InUse;
import io.skep.entity.payload.SealedPayload;
import io.skep.model.Decision;
import io.skep.model.EntityKind;
import io.skep.model.ObjectRejection.NameTaken;
import io.skep.model.ObjectRejection.NotFound;
import io.skep.model.SealedBytes;
import io.skep.model.spec.PayloadSpec;
import io.skep.testdata.Life;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A config has its own events and messages. Its rules are those that are tested for secrets. */
final class ConfigDeciderTest {
  private static final PayloadSpec SPEC = new PayloadSpec("one", Map.of("a", "b"), null, null);
  private static final SealedBytes SEALED =
      new SealedBytes("sealed".getBytes(StandardCharsets.UTF_8));

  private final Life<PayloadCommand, ConfigEvent, SealedPayload> config =
      new Life<>(new ConfigDecider("c1"));

  @Test
  void itsLifeIsToldInEventsOfConfigs() {
    PayloadSpec labelled = SPEC.withLabels(Map.of("n", "1"));

    assertThat(config.tell(new CreatePayload(SPEC, SEALED)))
        .isEqualTo(Decision.accept(new ConfigCreated(SPEC, SEALED)));
    assertThat(config.tell(new UpdatePayload(labelled, 1)))
        .isEqualTo(Decision.accept(new ConfigUpdated(labelled)));
    assertThat(config.tell(new RemovePayload())).isEqualTo(Decision.accept(new ConfigRemoved()));
    assertThat(config.state())
        .isEqualTo(
            new SealedPayload(labelled, SEALED, 2, Life.START, Life.START.plusSeconds(2), true));
  }

  @Test
  void refusalsSpeakOfAConfig() {
    assertThat(config.tell(new RemovePayload()))
        .isEqualTo(Decision.refuse(new NotFound(EntityKind.CONFIG, "c1")));
    config.tell(new CreatePayload(SPEC, SEALED));

    assertThat(config.tell(new CreatePayload(SPEC, new SealedBytes(new byte[1]))))
        .isEqualTo(Decision.refuse(new NameTaken(EntityKind.CONFIG, "one")));
    assertThat(new InUse(EntityKind.CONFIG, "one", List.of("web")).message())
        .isEqualTo("config 'one' is in use by the following service: web");
    assertThat(new NotFound(EntityKind.CONFIG, "c1").message()).isEqualTo("config c1 not found");
  }
}
