package io.skep.agent.move;

import io.skep.agent.copy.Room;
import io.skep.agent.copy.Trees;
import io.skep.agent.engine.VolumeStore;
import io.skep.model.inventory.VolumeSurvey;
import io.skep.model.spec.LocalVolumes;
import io.skep.protocol.AgentQuestion.SurveyVolumes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Inspects volumes before a move: their sizes, containers, and why they cannot move. Blocks. */
final class Surveys {
  private Surveys() {}

  static VolumeSurvey of(HostVolumes host, SurveyVolumes asked) throws IOException {
    Map<String, List<VolumeSurvey.User>> users = host.users(asked.volumes());
    List<VolumeSurvey.Volume> volumes = new ArrayList<>();
    for (String name : asked.volumes()) {
      volumes.add(volume(host, name, asked.sizes(), users.getOrDefault(name, List.of())));
    }
    Room room = Trees.room(host.folder());
    return new VolumeSurvey(volumes, room.bytes(), room.files(), "");
  }

  /** Returns the survey of a node that cannot access its volumes. All are assumed to have data. */
  static VolumeSurvey obstructed(SurveyVolumes asked, String obstacle) {
    return new VolumeSurvey(
        asked.volumes().stream().map(name -> obstructed(name, obstacle, List.of())).toList(),
        0,
        0,
        obstacle);
  }

  private static VolumeSurvey.Volume volume(
      HostVolumes host, String name, boolean sizes, List<VolumeSurvey.User> users)
      throws IOException {
    if (!LocalVolumes.isName(name)) {
      return obstructed(name, "no local volume can have this name", users);
    }
    Optional<VolumeStore.Volume> volume = host.find(name);
    if (volume.isEmpty()) {
      return new VolumeSurvey.Volume(name, false, true, 0, 0, "", users);
    }
    try {
      String obstacle = host.obstacle(name, volume.get());
      if (!obstacle.isEmpty()) {
        return obstructed(name, obstacle, users);
      }
      Trees.Size size =
          sizes && host.hasDirectory(name) ? Trees.measure(host.data(name)) : new Trees.Size(0, 0);
      return new VolumeSurvey.Volume(
          name, true, host.isEmpty(name), size.bytes(), size.files(), "", users);
    } catch (IOException e) {
      return obstructed(name, String.valueOf(e.getMessage()), users);
    }
  }

  private static VolumeSurvey.Volume obstructed(
      String name, String obstacle, List<VolumeSurvey.User> users) {
    return new VolumeSurvey.Volume(name, true, false, 0, 0, obstacle, users);
  }
}
