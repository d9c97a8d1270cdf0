package io.skep.agent.docker.image;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.agent.engine.ImageExchange.ImageSink;
import io.skep.agent.engine.ImageExchange.ImageSource;
import io.skep.agent.engine.ImageExchange.Layer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Reads an image from containerd's blobs, because {@code docker save} would read every layer. */
final class ContainerdFiles implements ImageSource {
  private static final int MAX_INDEX_DEPTH = 3;

  private final Path blobs;
  private final byte[] config;
  private final List<Layer> layers;

  private ContainerdFiles(Path blobs, byte[] config, List<Layer> layers) {
    this.blobs = blobs;
    this.config = config;
    this.layers = layers;
  }

  /** Opens the image that {@code docker inspect} described, for the platform shown there. */
  static ContainerdFiles open(Path blobs, JsonNode inspected) throws IOException {
    return find(blobs, inspected.path("Id").asText(), inspected, MAX_INDEX_DEPTH)
        .orElseThrow(() -> new IOException("containerd has no manifest of the image"));
  }

  private static Optional<ContainerdFiles> find(
      Path blobs, String digest, JsonNode inspected, int depth) throws IOException {
    JsonNode manifest = ImageDocuments.JSON.readTree(ImageDocuments.readVerified(blobs, digest));
    for (JsonNode each : manifest.path("manifests")) {
      if (depth > 0 && hasBlob(blobs, each)) {
        var found = find(blobs, each.path("digest").asText(), inspected, depth - 1);
        if (found.isPresent()) {
          return found;
        }
      }
    }
    if (!manifest.has("config") || !hasBlob(blobs, manifest.path("config"))) {
      return Optional.empty();
    }
    byte[] config = ImageDocuments.readVerified(blobs, manifest.at("/config/digest").asText());
    List<Layer> layers =
        manifest
            .path("layers")
            .valueStream()
            .map(
                it ->
                    new Layer(
                        it.path("digest").asText(),
                        it.path("mediaType").asText(),
                        it.path("size").asLong()))
            .toList();
    return matchesInspection(config, inspected)
        ? Optional.of(new ContainerdFiles(blobs, config, layers))
        : Optional.empty();
  }

  /** Whether an image config belongs to the platform that the inspection shows. */
  static boolean matchesInspection(byte[] config, JsonNode inspected) throws IOException {
    return ImageDocuments.diffIds(config)
            .equals(ImageDocuments.texts(inspected.at("/RootFS/Layers")))
        && ImageDocuments.JSON
            .readTree(config)
            .path("architecture")
            .asText()
            .equals(inspected.path("Architecture").asText());
  }

  private static boolean hasBlob(Path blobs, JsonNode descriptor) throws IOException {
    return Files.exists(blobs.resolve(ImageDocuments.hex(descriptor.path("digest").asText())));
  }

  /** Whether the image's index lists platforms that are not stored here, as only after a pull. */
  static boolean lacksSomePlatforms(Path blobs, String id) throws IOException {
    for (JsonNode each :
        ImageDocuments.JSON.readTree(ImageDocuments.readVerified(blobs, id)).path("manifests")) {
      if (!hasBlob(blobs, each)) {
        return true;
      }
    }
    return false;
  }

  /** Returns the layers from the bottom up to, but excluding, the first whose blob is missing. */
  List<Layer> storedLayers() {
    return layers.stream()
        .takeWhile(it -> Files.exists(blobs.resolve(it.digest().replaceFirst("^sha256:", ""))))
        .toList();
  }

  @Override
  public byte[] config() {
    return config.clone();
  }

  @Override
  public List<Layer> layers() {
    return layers;
  }

  @Override
  public void write(Set<Layer> requested, ImageSink sink) throws IOException {
    for (Layer layer : requested) {
      try (InputStream in =
          Files.newInputStream(blobs.resolve(ImageDocuments.hex(layer.digest())))) {
        Tar.copyExactly(in, sink.layer(layer), layer.size(), Tar.newBuffer());
      }
    }
  }
}
