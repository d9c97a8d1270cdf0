package io.skep.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.refusal.CommandRefused;
import io.skep.model.Cause;
import io.skep.model.EntityKind;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.testdata.Life;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A client whose commands are refused again and again writes few events. */
final class RateLimitedRefusalLogTest {
  private final List<CommandRefused> recorded = new ArrayList<>();
  private final RateLimitedRefusalLog limit =
      new RateLimitedRefusalLog((refused, meta) -> recorded.add(refused));

  @Test
  void repeatedRefusalsAreCounted() {
    for (int i = 0; i < 5_000; i++) {
      refuse("eve", "web", Life.START.plusMillis(i));
    }
    assertThat(recorded).containsExactly(new CommandRefused("service", "web", "no"));

    limit.recordRepeated(Life.START.plus(RateLimitedRefusalLog.PERIOD));
    assertThat(recorded)
        .containsExactly(
            new CommandRefused("service", "web", "no"),
            new CommandRefused("service", "web", "no", 4_999L));
    limit.recordRepeated(Life.START.plus(RateLimitedRefusalLog.PERIOD.multipliedBy(3)));
    assertThat(recorded).hasSize(2);
  }

  @Test
  void differentRefusalsOfOneClientAreLimitedAndThoseOfOthersAreNot() {
    for (int i = 0; i < 5_000; i++) {
      refuse("eve", "web" + i, Life.START.plusMillis(i));
    }
    assertThat(recorded).hasSize(RateLimitedRefusalLog.MAX_DISTINCT + 1);
    assertThat(recorded.getLast().reason()).contains("more commands were refused");
    refuse("bob", "web", Life.START.plusSeconds(6));
    assertThat(recorded.getLast()).isEqualTo(new CommandRefused("service", "web", "no"));
  }

  @Test
  void afterAMinuteARefusalIsRecordedAgain() {
    refuse("eve", "web", Life.START);
    refuse("eve", "web", Life.START.plus(RateLimitedRefusalLog.PERIOD));
    assertThat(recorded).hasSize(2).allMatch(refused -> refused.repeated() == null);
  }

  private void refuse(String client, String service, Instant time) {
    limit.recordRefusal(
        new Meta(time, Principal.tcp(client), Cause.command("r", "POST /x")),
        EntityKind.SERVICE,
        service,
        "no");
  }
}
