package io.skep.agent.move;

import io.skep.agent.copy.FreeSpace;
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

/**
 * Inspects volumes before a move to another node: their sizes, the containers that use them, and
 * any obstacle (the reason why one cannot move). Blocks.
 */
final class Surveys {
  private Surveys() {}

  static VolumeSurvey of(HostVolumes host, SurveyVolumes request) throws IOException {
    Map<String, List<VolumeSurvey.User>> containers = host.containersUsing(request.volumes());
    List<VolumeSurvey.Volume> volumes = new ArrayList<>();
    for (String name : request.volumes()) {
      volumes.add(inspect(host, name, request.sizes(), containers.getOrDefault(name, List.of())));
    }
    FreeSpace freeSpace = Trees.freeSpace(host.volumesRoot());
    return new VolumeSurvey(volumes, freeSpace.bytes(), freeSpace.files(), "");
  }

  /** Returns the survey of a node that cannot access its volumes. All are assumed to have data. */
  static VolumeSurvey unmovable(SurveyVolumes request, String obstacle) {
    return new VolumeSurvey(
        request.volumes().stream().map(name -> unmovable(name, obstacle, List.of())).toList(),
        0,
        0,
        obstacle);
  }

  private static VolumeSurvey.Volume inspect(
      HostVolumes host, String name, boolean measureSize, List<VolumeSurvey.User> containers)
      throws IOException {
    if (!LocalVolumes.isVolumeName(name)) {
      return unmovable(name, "no local volume can have this name", containers);
    }
    Optional<VolumeStore.Volume> volume = host.find(name);
    if (volume.isEmpty()) {
      return new VolumeSurvey.Volume(
          name, false, true, 0, 0, "", containers); // exists: no; empty: yes
    }
    try {
      String obstacle = host.obstacle(name, volume.get());
      if (!obstacle.isEmpty()) {
        return unmovable(name, obstacle, containers);
      }
      Trees.Size size =
          measureSize && host.hasDirectory(name)
              ? Trees.measure(host.dataDirectory(name))
              : new Trees.Size(0, 0);
      return new VolumeSurvey.Volume(
          name, true, host.isEmpty(name), size.bytes(), size.files(), "", containers);
    } catch (IOException e) {
      return unmovable(name, String.valueOf(e.getMessage()), containers);
    }
  }

  private static VolumeSurvey.Volume unmovable(
      String name, String obstacle, List<VolumeSurvey.User> containers) {
    return new VolumeSurvey.Volume(name, true, false, 0, 0, obstacle, containers);
  }
}
