package io.skep.agent.docker.image;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.agent.engine.ImageDirectory;
import io.skep.agent.engine.ImageExchange.Layer;
import io.skep.agent.engine.ImageExchange.Load;
import io.skep.agent.engine.InsufficientSpaceException;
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
  private static final int MAX_COMPARED_IMAGES = 40;

  private final DockerExchange exchange; // exports and loads this engine's images
  private final EngineImageApi engine;
  private final DockerExchange.Store store;
  private final PinnedImage image;
  private final byte[] config;
  private final List<Layer> layers;
  private final List<String> diffIds;

  IncomingImage(
      DockerExchange exchange,
      EngineImageApi engine,
      PinnedImage image,
      byte[] config,
      List<Layer> offered)
      throws IOException {
    this.exchange = exchange;
    this.engine = engine;
    this.store = exchange.store();
    this.image = image;
    this.config = config;
    this.layers = new ArrayList<>(offered);
    if (!ImageDocuments.digest(config).equals(image.id())) {
      throw new IOException("what was sent does not have the ID " + image.id());
    }
    this.diffIds = ImageDocuments.diffIds(config);
    if (diffIds.size() != layers.size()) {
      throw new IOException("what was sent has other layers than the image");
    }
  }

  Load begin() throws IOException {
    JsonNode parsedConfig = ImageDocuments.JSON.readTree(config);
    Platform imagePlatform =
        new Platform(parsedConfig.path("architecture").asText(), parsedConfig.path("os").asText());
    if (!imagePlatform.asConstraint().matches(store.platform())) { // lenient for 32-bit images
      throw new IOException(
          "the image is built for %s, and the node is %s"
              .formatted(imagePlatform.format(), store.platform().format()));
    }
    Set<Layer> missing = new LinkedHashSet<>(layers.subList(countPresentLayers(), layers.size()));
    requireFreeSpace(missing.stream().mapToLong(Layer::size).sum());
    byte[] manifest = ImageLoad.manifest(config, layers);
    String id = store.isContainerd() ? ImageDocuments.digest(manifest) : image.id();
    Map<String, byte[]> documents =
        store.isContainerd()
            ? ImageLoad.containerdDocuments(config, manifest)
            : ImageLoad.classicDocuments(config, layers);
    String path = engine.withVersionPrefix("/images/load?quiet=1");
    return new ImageLoad(
        engine.connect(), path, missing, documents, error -> finishLoad(id, error));
  }

  /** Requires twice the size to be free, because the engine stores layers and then unpacks them. */
  private void requireFreeSpace(long size) throws IOException {
    File disk = store.directory().map(Path::toFile).orElse(null);
    if (disk != null && disk.getTotalSpace() > 0 && disk.getFreeSpace() / 2 < size) {
      throw new InsufficientSpaceException(
          "no space left for the image: loading it takes %s in %s, where %s are free"
              .formatted(Sizes.text(2 * size), disk, Sizes.text(disk.getFreeSpace())),
          2 * size);
    }
  }

  /**
   * Returns how many of the bottom layers the engine already has. Containerd may store them with
   * another compression, so its descriptors replace the offered ones in {@link #layers}.
   */
  private int countPresentLayers() {
    List<JsonNode> others =
        engine
            .list("/images/json", "{}")
            .valueStream()
            .sorted(
                Comparator.comparing(
                    each ->
                        DockerExchange.tags(each).stream()
                            .noneMatch(it -> it.startsWith(image.repository() + ":"))))
            .limit(MAX_COMPARED_IMAGES)
            .toList();
    int maxShared = 0;
    for (JsonNode listed : others) {
      JsonNode other = exchange.layersOf(listed.path("Id").asText()).orElse(null);
      List<String> otherDiffIds =
          other == null ? List.of() : ImageDocuments.texts(other.at("/RootFS/Layers"));
      int shared = 0;
      while (shared < Math.min(otherDiffIds.size(), diffIds.size())
          && otherDiffIds.get(shared).equals(diffIds.get(shared))) {
        shared++;
      }
      if (other != null && shared > maxShared) {
        maxShared =
            Math.max(
                maxShared, store.isContainerd() ? useStoredDescriptors(other, shared) : shared);
      }
    }
    return maxShared;
  }

  private int useStoredDescriptors(JsonNode other, int shared) {
    try {
      Path blobs = ImageDirectory.blobs(store.directory().orElseThrow(IOException::new));
      List<Layer> stored = ContainerdFiles.open(blobs, other).storedLayers();
      int usable = Math.min(shared, stored.size());
      IntStream.range(0, usable).forEach(at -> layers.set(at, stored.get(at)));
      return usable;
    } catch (IOException unreadable) {
      return 0;
    }
  }

  private void finishLoad(String id, String error) throws IOException {
    if (error.isEmpty()) {
      exchange.tagLoaded(id, image);
      return;
    }
    exchange.discard(id);
    throw new IOException("its engine cannot load the image: " + error);
  }
}
