package io.skep.api.volume;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.http.Json;
import io.skep.api.json.DockerMapper;
import io.skep.api.json.GoTime;
import io.skep.entity.volume.Attachment;
import io.skep.entity.volume.Volume;
import io.skep.model.VolumeId;
import io.skep.model.volume.VolumeInfo;
import io.skep.model.volume.VolumeSpec;
import io.skep.orchestrator.volume.VolumeWaits;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Encodes cluster volumes from the swarm's state (the view) as Docker's API shows them. */
final class VolumeJson {
  private VolumeJson() {}

  /** Encodes a volume. Swarm omits {@code Status}; here it lists the volume's problems, if any. */
  static ObjectNode of(SwarmView view, VolumeId id) {
    Versioned<Volume> entry = Objects.requireNonNull(view.shared().volumes().all().get(id));
    Volume volume = entry.value();
    VolumeSpec spec = volume.spec();
    ObjectNode json = Json.object();
    ObjectNode cluster = json.putObject("ClusterVolume").put("ID", id.value());
    cluster.putObject("Version").put("Index", entry.index());
    cluster.put("CreatedAt", GoTime.format(volume.createdAt()));
    cluster.put("UpdatedAt", GoTime.format(entry.wallClockUpdatedAt(volume.updatedAt())));
    cluster.set("Spec", DockerMapper.tree(spec.clusterVolumeSpec()));
    volume
        .attachmentsWithAccess()
        .forEach(each -> cluster.withArrayProperty("PublishStatus").add(publishStatus(each)));
    VolumeInfo info = volume.info();
    if (info != null) {
      cluster.set("Info", DockerMapper.tree(info));
    }
    // Swarm prints this time as Go's String method does.
    json.put(
        "CreatedAt",
        GoTime.format(volume.createdAt()).replace('T', ' ').replace("Z", " +0000 UTC"));
    json.put("Driver", spec.driver());
    json.set("Labels", nullIfEmpty(spec.labels()));
    json.put("Mountpoint", "").put("Name", spec.name());
    json.set("Options", nullIfEmpty(spec.driverOpts()));
    json.put("Scope", "global");
    List<String> problems = VolumeWaits.problems(view, id);
    if (!problems.isEmpty()) {
      json.putObject("Status").put("Error", String.join("; ", problems));
    }
    return json;
  }

  private static @Nullable JsonNode nullIfEmpty(Map<String, String> map) {
    return map.isEmpty() ? null : DockerMapper.tree(map);
  }

  private static ObjectNode publishStatus(Attachment attachment) {
    ObjectNode status = Json.object().put("NodeID", attachment.node().value());
    status.put(
        "State",
        switch (attachment.phase()) {
          case ATTACHING -> "pending-publish";
          case ATTACHED, MOUNTED -> "published";
          case UNMOUNTING -> "pending-node-unpublish";
          // the last two: the node has not confirmed the unmount
          case DETACHING, FENCING, LEFT_OVER -> "pending-controller-unpublish";
        });
    if (!attachment.context().isEmpty()) {
      status.set("PublishContext", DockerMapper.tree(attachment.context()));
    }
    return status;
  }
}
