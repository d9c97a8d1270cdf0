package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.model.ServiceId;
import io.skep.model.spec.Placement;
import io.skep.testdata.Seeds;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A slot that finds no node, beside one that has data. */
final class WaitingSlotTest {
  /** The waiting task ran for a moment while both were removed, and so got data of its own. */
  @Test
  void itDoesNotTakeTheOthersPlaceInAScalingToZero() {
    Specs db = Specs.replicated("db", 2).placement(new Placement(null, null, 1, null));
    Seeds.check(
        40,
        random -> {
          LawBench bench = new LawBench(random) {};
          Simulation swarm = bench.swarm;
          swarm.join("n1", 8, Map.of());
          ServiceId id = swarm.create(db.mounting(Specs.volume("data")));
          swarm.settle(LawBench.LONG);
          Set<Long> slots = bench.runningSlots(id);
          for (int round = 0; round < 20; round++) {
            swarm.update(id, db.replicas(round % 2 * 2L).mounting(Specs.volume("data")));
            swarm.settle(LawBench.LONG);
          }
          assertThat(swarm.view().shared().homes().of("db").keySet()).hasSize(1).isEqualTo(slots);
        });
  }
}
