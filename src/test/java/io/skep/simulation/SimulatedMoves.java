package io.skep.simulation;

import io.skep.leader.nodework.DataMoves;
import io.skep.leader.nodework.Transfers.Outcome;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentQuestion;
import io.skep.protocol.Cargo;
import io.skep.protocol.VolumeCargo;
import java.time.Duration;
import java.util.List;

/** The nodes' part in moves. They have no image until they are told to pull it. */
record SimulatedMoves(Chance chance, MoveDisks disks) implements SimulatedNodeWork.Engines {

  /** Has each leader of the swarm carry out its moves. */
  static void equip(SimulatedSwarm swarm, MoveDisks disks) {
    SimulatedNodeWork.equip(
        swarm, new SimulatedMoves(swarm.chance(), disks), _ -> List.of(new DataMoves()));
  }

  @Override
  public AgentAnswer answer(SimulatedNode node, AgentQuestion question) {
    return switch (question) {
      case AgentQuestion.SurveyVolumes asked ->
          new AgentAnswer.Surveyed(disks.survey(node, asked.volumes()));
      case AgentQuestion.FindImages _ -> new AgentAnswer.Images(List.of());
      case AgentQuestion.PullImage pull ->
          new AgentAnswer.Pulled(!pull.image().startsWith("missing:"));
      case AgentQuestion.AskRegistry _ -> new AgentAnswer.RegistrySaid("not found");
      default ->
          disks
              .obey(node, question)
              .<AgentAnswer>map(names -> new AgentAnswer.VolumesChanged("", names))
              .orElse(new AgentAnswer.Unable("not now"));
    };
  }

  @Override
  public Outcome carry(SimulatedNode from, SimulatedNode to, Cargo cargo) {
    long sent = chance.any(0L, 0L, 20_000_000L, 90_000_000L);
    String error = disks.copy(from, to, (VolumeCargo) cargo);
    return new Outcome(sent, error, error.isEmpty() ? null : to.id());
  }

  @Override
  public Duration transferTime() {
    return chance.millis(chance.any(50, 3000, 20_000));
  }
}
