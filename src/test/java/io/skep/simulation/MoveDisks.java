package io.skep.simulation;

import io.skep.model.inventory.VolumeSurvey;
import io.skep.protocol.AgentQuestion;
import io.skep.protocol.VolumeCargo;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What the hosts of a story do for {@link SimulatedMoves}. */
interface MoveDisks {
  VolumeSurvey survey(SimulatedNode node, List<String> names);

  /** Copies at one moment; returns the error, or an empty text. */
  String copy(SimulatedNode from, SimulatedNode to, VolumeCargo cargo);

  /** Obeys an order, and returns the names of what it has set aside; empty if it cannot now. */
  Optional<Map<String, String>> obey(SimulatedNode node, AgentQuestion order);
}
