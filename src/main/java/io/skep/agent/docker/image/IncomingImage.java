package io.skep.agent.docker.image;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.agent.engine.ImageDirectory;
import io.skep.agent.engine.ImageExchange.Layer;
import io.skep.agent.engine.ImageExchange.Load;
import io.skep.agent.engine.NoRoomException;
import io.skep.model.display.Sizes;
import io.skep.model.image.PinnedImage;
import io.skep.model.spec.node.Platform;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Prepares to load an image from another node: checks its ID, its platform and the free disk space,
 * and finds out which layers the engine is missing.
 */
final class IncomingImage {
  /** How many local images are searched for layers that the new image shares. */
  private static final int MOST_COMPARED = 40;

  private final DockerExchange images;
  private final ImageRoutes engine;
  private final DockerExchange.Store target;
  private final PinnedImage image;
  private final byte[] config;
  private final List<Layer> layers;
  private final List<String> plain;

  IncomingImage(
      DockerExchange images,
      ImageRoutes engine,
      PinnedImage image,
      byte[] config,
      List<Layer> offered)
      throws IOException {
    this.images = images;
    this.engine = engine;
    this.target = images.store();
    this.image = image;
    this.config = config;
    this.layers = new ArrayList<>(offered);
    if (!Documents.digest(config).equals(image.id())) {
      throw new IOException("what was sent does not have the ID " + image.id());
    }
    this.plain = Documents.layersOf(config);
    if (plain.size() != layers.size()) {
      throw new IOException("what was sent has other layers than the image");
    }
  }

  Load begin() throws IOException {
    JsonNode said = Documents.JSON.readTree(config);
    Platform wanted = new Platform(said.path("architecture").asText(), said.path("os").asText());
    if (!wanted.asConstraint().suits(target.platform())) {
      throw new IOException(
          "the image is built for %s, and the node is %s"
              .formatted(wanted.words(), target.platform().words()));
    }
    Set<Layer> missing = new LinkedHashSet<>(layers.subList(present(), layers.size()));
    requireRoom(missing.stream().mapToLong(Layer::size).sum());
    byte[] manifest = ImageLoad.manifest(config, layers);
    String id = target.containerd() ? Documents.digest(manifest) : image.id();
    Map<String, byte[]> documents =
        target.containerd()
            ? ImageLoad.containerd(config, manifest)
            : ImageLoad.classic(config, layers);
    String path = engine.versioned("/images/load?quiet=1");
    return new ImageLoad(engine.connect(), path, missing, documents, error -> ended(id, error));
  }

  /** Requires twice the size to be free, because the engine stores layers and then unpacks them. */
  private void requireRoom(long size) throws IOException {
    File disk = target.directory().map(Path::toFile).orElse(null);
    if (disk != null && disk.getTotalSpace() > 0 && disk.getFreeSpace() / 2 < size) {
      throw new NoRoomException(
          "no space left for the image: loading it takes %s in %s, where %s are free"
              .formatted(Sizes.text(2 * size), disk, Sizes.text(disk.getFreeSpace())),
          2 * size);
    }
  }

  /**
   * Returns how many of the bottom layers the engine already has. Containerd may store them with
   * another compression, so its descriptors replace the offered ones in {@link #layers}.
   */
  private int present() {
    List<JsonNode> others =
        engine
            .list("/images/json", "{}")
            .valueStream()
            .sorted(
                Comparator.comparing(
                    each ->
                        DockerExchange.tags(each).stream()
                            .noneMatch(it -> it.startsWith(image.repository() + ":"))))
            .limit(MOST_COMPARED)
            .toList();
    int most = 0;
    for (JsonNode listed : others) {
      JsonNode other = images.layersOf(listed.path("Id").asText()).orElse(null);
      List<String> its = other == null ? List.of() : Documents.texts(other.at("/RootFS/Layers"));
      int shared = 0;
      while (shared < Math.min(its.size(), plain.size())
          && its.get(shared).equals(plain.get(shared))) {
        shared++;
      }
      if (other != null && shared > most) {
        most = Math.max(most, target.containerd() ? adopt(other, shared) : shared);
      }
    }
    return most;
  }

  private int adopt(JsonNode other, int shared) {
    try {
      Path blobs = ImageDirectory.blobs(target.directory().orElseThrow(IOException::new));
      List<Layer> own = ContainerdFiles.open(blobs, other).storedLayers();
      int usable = Math.min(shared, own.size());
      IntStream.range(0, usable).forEach(at -> layers.set(at, own.get(at)));
      return usable;
    } catch (IOException unreadable) {
      return 0;
    }
  }

  private void ended(String id, String error) throws IOException {
    if (error.isEmpty()) {
      images.loaded(id, image);
      return;
    }
    images.discard(id);
    throw new IOException("its engine cannot load the image: " + error);
  }
}
