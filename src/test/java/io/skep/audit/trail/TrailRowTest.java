package io.skep.audit.trail;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.refusal.CommandRefused;
import io.skep.model.Cause;
import io.skep.model.EntityKind;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.model.Recorded;
import io.skep.state.LiveView;
import io.skep.state.LoggedEvent;
import java.time.Instant;
import org.junit.jupiter.api.Test;

final class TrailRowTest {
  @Test
  void aRefusedCommandHasTheNameOfWhatItWasFor() {
    TrailRow named = refused("web");
    assertThat(named.name()).isEqualTo("web");
    assertThat(named.type()).isEqualTo("command-refused");
    assertThat(named.summary()).isEqualTo("alice was refused a change of service web: too large");

    TrailRow nameless = refused("");
    assertThat(nameless.name()).isEmpty();
    assertThat(nameless.summary()).isEqualTo("alice was refused a change of service: too large");
  }

  private static TrailRow refused(String target) {
    Meta meta =
        new Meta(Instant.EPOCH, Principal.user("alice", 1000), Cause.command("r1", "POST /x"));
    return TrailRow.of(
        new LiveView().current(),
        new LoggedEvent(
            1,
            EntityKind.REFUSAL.persistenceId("r1"),
            new Recorded<>(meta, new CommandRefused("service", target, "too large"))),
        "r1");
  }
}
