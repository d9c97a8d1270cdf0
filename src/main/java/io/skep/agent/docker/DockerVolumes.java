package io.skep.agent.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.agent.engine.ContainerConfigs;
import io.skep.agent.engine.EngineException;
import io.skep.agent.engine.TaskLabels;
import io.skep.agent.engine.VolumeStore;
import io.skep.entity.volume.Volume;
import io.skep.model.data.Program;
import io.skep.model.data.VolumeWriter;
import io.skep.model.image.PinnedImage;
import io.skep.model.inventory.VolumeSurvey;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements {@link VolumeStore} for the Docker Engine at {@code address}. */
record DockerVolumes(EngineApi api, URI address) implements VolumeStore {
  private static final Logger LOG = LoggerFactory.getLogger(DockerVolumes.class);

  @Override
  public Path directory() {
    if (!"unix".equals(address.getScheme())) {
      throw EngineException.refused("its engine is not reached over a unix socket");
    }
    JsonNode info = api.get("/info", QueryString.NONE);
    if (info.path("SecurityOptions").toString().contains("name=rootless")) {
      throw EngineException.refused("its engine is rootless");
    }
    String volumesDir = info.path("DockerRootDir").asText() + "/volumes";
    return EngineFiles.findDirectory(address.getPath(), volumesDir, "metadata.db")
        .orElseThrow(() -> EngineException.refused("its daemon cannot reach " + volumesDir));
  }

  @Override
  public Optional<Volume> find(String name) {
    return api.find("/volumes/" + name)
        .map(
            volume ->
                new Volume(
                    volume.path("Driver").asText(),
                    stringMap(volume.path("Options")),
                    stringMap(volume.path("Labels"))));
  }

  private static Map<String, String> stringMap(JsonNode object) {
    Map<String, String> texts = new TreeMap<>();
    object.properties().forEach(each -> texts.put(each.getKey(), each.getValue().asText()));
    return texts;
  }

  @Override
  public void create(String name, Map<String, String> options, Map<String, String> labels) {
    ObjectNode body = EngineApi.JSON.createObjectNode().put("Name", name).put("Driver", "local");
    options.forEach(body.putObject("DriverOpts")::put);
    labels.forEach(body.putObject("Labels")::put);
    api.post("/volumes/create", QueryString.NONE, body);
  }

  @Override
  public void removeIfUnused(String name) {
    try {
      api.delete("/volumes/" + name, QueryString.NONE);
    } catch (EngineException e) {
      if (e.isTemporary()) {
        throw e;
      }
      if (e.kind() == EngineException.Kind.REFUSED) {
        // Engine 20.10 refuses to remove a volume if a symlink leads out of its data root.
        LOG.warn("the empty volume {} stays: {}", name, e.message());
      }
    }
  }

  @Override
  public Map<String, List<VolumeSurvey.User>> users(List<String> names) {
    JsonNode containers = api.get("/containers/json", QueryString.of("all", 1));
    // /info is slow, as the engine runs programs for it; call it only if a bind mount may match.
    // Otherwise "-" gives a prefix that no mount has.
    boolean mayBind =
        containers
            .valueStream()
            .flatMap(it -> it.path("Mounts").valueStream())
            .anyMatch(it -> !it.has("Name") && it.path("Source").asText().contains("/volumes/"));
    String volumesDir =
        (mayBind ? api.get("/info", QueryString.NONE).path("DockerRootDir").asText() : "-")
            + "/volumes/";
    Map<String, List<VolumeSurvey.User>> users = new TreeMap<>();
    for (String name : names) {
      List<VolumeSurvey.User> found = new ArrayList<>();
      for (JsonNode container : containers) {
        List<JsonNode> mounts =
            container
                .path("Mounts")
                .valueStream()
                .filter(it -> usesVolume(it, name, volumesDir))
                .toList();
        if (!mounts.isEmpty()) {
          found.add(
              new VolumeSurvey.User(
                  ContainerReader.parseListed(container).name(),
                  ContainerReader.labels(container).getOrDefault(TaskLabels.TASK_ID, ""),
                  container.path("State").asText().matches("running|paused|restarting"),
                  mounts.stream().anyMatch(mount -> mount.path("RW").asBoolean())));
        }
      }
      users.put(name, found);
    }
    return users;
  }

  /** Whether the mount uses the volume, by name or as a bind mount of the volume's directory. */
  private static boolean usesVolume(JsonNode mount, String volume, String volumesDir) {
    return mount.path("Name").asText().equals(volume)
        || (mount.path("Source").asText() + "/").startsWith(volumesDir + volume + "/");
  }

  @Override
  public Optional<VolumeWriter> describeWriter(String container) {
    return api.find("/containers/" + container + "/json")
        .map(it -> ContainerConfigs.writer(container, it.path("Config")));
  }

  @Override
  public Program withImageDefaults(Program program) { // a Program is an image with a command
    // an image that is deployed by its ID
    String image = PinnedImage.of(program.image()).map(PinnedImage::id).orElse(program.image());
    return Optional.of(image)
        .filter(name -> name.matches("\\w[\\w./:@-]*"))
        .flatMap(name -> api.find("/images/" + name + "/json"))
        .map(
            it ->
                program.withDefaults(
                    ContainerConfigs.program(it.path("Config"), it.path("Id").asText())))
        .orElse(program);
  }
}
