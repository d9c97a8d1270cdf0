package io.skep.agent.move;

import io.skep.agent.copy.Ends;
import io.skep.agent.data.VolumeFiles;
import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineCalls;
import io.skep.model.inventory.VolumeSurvey;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentQuestion;
import io.skep.protocol.VolumeCargo;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The part of a node that moves volumes, asked as a leader would. */
final class MovingNode implements AutoCloseable {
  private final EngineCalls calls = new EngineCalls(4, 4);
  private final Engine engine;
  private final Path folder;
  private VolumeMoves moves;

  MovingNode(Engine engine, Path folder) {
    this.engine = engine;
    this.folder = folder;
    this.moves = new VolumeMoves(engine, calls, folder);
  }

  void restart() {
    moves = new VolumeMoves(engine, calls, folder);
  }

  VolumeFiles files() {
    return moves.expectedVolumes().files();
  }

  Path data(String volume) {
    return engine.volumes().directory().resolve(volume).resolve("_data");
  }

  Ends.Traffic pass(MovingNode to, String move, long version, boolean last, String... volumes)
      throws IOException {
    VolumeCargo cargo = new VolumeCargo(move, version, List.of(volumes), last);
    return Ends.run(link -> moves.send(cargo, link), link -> to.moves.receive(cargo, link));
  }

  VolumeSurvey survey(String... volumes) {
    var question = new AgentQuestion.SurveyVolumes(List.of(volumes), true);
    return ((AgentAnswer.Surveyed) moves.answer(question).join()).survey();
  }

  AgentAnswer adopt(String move, long version, String... volumes) {
    return moves.answer(new AgentQuestion.AdoptVolumes(move, version, List.of(volumes))).join();
  }

  AgentAnswer setAside(String move, long version, String... volumes) {
    return moves
        .answer(new AgentQuestion.SetVolumesAside(move, version, List.of(volumes), "n2"))
        .join();
  }

  AgentAnswer discard(String move, long version, String... keep) {
    return moves.answer(new AgentQuestion.DiscardVolumes(move, version, List.of(keep))).join();
  }

  @Override
  public void close() {
    calls.close();
  }
}
