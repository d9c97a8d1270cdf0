package io.skep.agent.docker.image;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.agent.engine.ImageExchange.Layer;
import io.skep.agent.engine.ImageExchange.Sink;
import io.skep.agent.engine.ImageExchange.Source;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Reads an image directly from containerd's blobs, as {@code docker save} reads every layer. */
final class ContainerdFiles implements Source {
  private static final int DEEPEST = 3;

  private final Path blobs;
  private final byte[] config;
  private final List<Layer> layers;

  private ContainerdFiles(Path blobs, byte[] config, List<Layer> layers) {
    this.blobs = blobs;
    this.config = config;
    this.layers = layers;
  }

  /** Opens an inspected image. For a multi-platform image, opens the inspected platform. */
  static ContainerdFiles open(Path blobs, JsonNode inspected) throws IOException {
    return find(blobs, inspected.path("Id").asText(), inspected, DEEPEST)
        .orElseThrow(() -> new IOException("containerd has no manifest of the image"));
  }

  private static Optional<ContainerdFiles> find(
      Path blobs, String digest, JsonNode inspected, int depth) throws IOException {
    JsonNode manifest = Documents.JSON.readTree(Documents.read(blobs, digest));
    for (JsonNode each : manifest.path("manifests")) {
      if (depth > 0 && has(blobs, each)) {
        var found = find(blobs, each.path("digest").asText(), inspected, depth - 1);
        if (found.isPresent()) {
          return found;
        }
      }
    }
    if (!manifest.has("config") || !has(blobs, manifest.path("config"))) {
      return Optional.empty();
    }
    byte[] config = Documents.read(blobs, manifest.at("/config/digest").asText());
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
    return isOf(config, inspected)
        ? Optional.of(new ContainerdFiles(blobs, config, layers))
        : Optional.empty();
  }

  /** Whether an image config belongs to the platform that the inspection shows. */
  static boolean isOf(byte[] config, JsonNode inspected) throws IOException {
    return Documents.layersOf(config).equals(Documents.texts(inspected.at("/RootFS/Layers")))
        && Documents.JSON
            .readTree(config)
            .path("architecture")
            .asText()
            .equals(inspected.path("Architecture").asText());
  }

  private static boolean has(Path blobs, JsonNode descriptor) throws IOException {
    return Files.exists(blobs.resolve(Documents.hex(descriptor.path("digest").asText())));
  }

  /** Whether the image's index lists platforms that are not stored here, which implies a pull. */
  static boolean isPartial(Path blobs, String id) throws IOException {
    for (JsonNode each : Documents.JSON.readTree(Documents.read(blobs, id)).path("manifests")) {
      if (!has(blobs, each)) {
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
  public void write(Set<Layer> wanted, Sink sink) throws IOException {
    for (Layer layer : wanted) {
      try (InputStream in = Files.newInputStream(blobs.resolve(Documents.hex(layer.digest())))) {
        Tar.copy(in, sink.layer(layer), layer.size(), Tar.buffer());
      }
    }
  }
}
