package io.skep.api.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.service.ServiceCommand.CreateService;
import io.skep.model.Cause;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.model.ServiceId;
import io.skep.orchestrator.deploy.draft.Draft;
import io.skep.simulation.InMemoryCommands;
import io.skep.state.LiveView;
import io.skep.testdata.Specs;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

final class DrafterTest {
  private static final Meta META =
      new Meta(Instant.EPOCH, Principal.user("root", 0), Cause.command("1", "test"));

  @Test
  void theHandlerGetsTheDraftOfTheFilterUnlessTheSwarmHasChanged() {
    LiveView live = new LiveView();
    Drafter drafter =
        new Drafter(
            null, (_, view, _, _) -> new Draft(null, null, view, List.of(), List.of(), List.of()));
    Draft authorized = drafter.draft(null, live.current(), META);

    assertThat(drafter.draft(null, live.current(), META)).isSameAs(authorized);

    new InMemoryCommands(live)
        .service(new ServiceId("w"), new CreateService(Specs.service("web", 1)), META);
    assertThat(drafter.draft(null, live.current(), META).view()).isSameAs(live.current());
    assertThat(authorized.view().services()).isEmpty();
  }
}
