package io.skep.agent.docker.image;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import io.skep.agent.engine.ImageExchange.ImageSink;
import io.skep.agent.engine.ImageExchange.ImageSource;
import io.skep.agent.engine.ImageExchange.Layer;
import io.skep.model.display.PlainText;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.zip.GZIPInputStream;

/**
 * Reads an image directly from the files of Docker's classic overlay2 store, because {@code docker
 * save} would first write a full copy to disk. Each layer's archive is rebuilt byte for byte from
 * its tar-split file, which lists the tar headers and the files between them.
 */
final class Overlay2ImageFiles implements ImageSource {
  private final byte[] config;
  private final List<Layer> layers = new ArrayList<>();
  private final Map<Layer, LayerFiles> layerFiles = new HashMap<>();

  private record LayerFiles(Path tarSplit, Path diffDir) {}

  private interface EntryVisitor {
    /** Receives one tar-split entry: either raw header bytes, or a file's name and size. */
    void visit(byte[] headers, String file, long size) throws IOException;
  }

  /** Opens an image. Layer sizes are cached, as computing one reads the whole tar-split file. */
  Overlay2ImageFiles(Path root, String id, Map<String, Long> layerSizeCache) throws IOException {
    config = ImageDocuments.readVerified(root.resolve("image/overlay2/imagedb/content/sha256"), id);
    String chainId = "";
    for (String digest : ImageDocuments.diffIds(config)) {
      chainId =
          chainId.isEmpty()
              ? digest
              : ImageDocuments.digest((chainId + " " + digest).getBytes(StandardCharsets.UTF_8));
      Path entry =
          root.resolve("image/overlay2/layerdb/sha256").resolve(ImageDocuments.hex(chainId));
      Path tarSplit = entry.resolve("tar-split.json.gz");
      String cacheId = Files.readString(entry.resolve("cache-id")).strip();
      Long cachedSize = layerSizeCache.get(digest);
      Layer layer =
          new Layer(
              digest,
              ImageDocuments.TAR_LAYER_MEDIA_TYPE,
              cachedSize == null ? size(tarSplit) : cachedSize);
      layerSizeCache.put(digest, layer.size());
      layers.add(layer);
      layerFiles.putIfAbsent(
          layer,
          new LayerFiles(
              tarSplit, root.resolve("overlay2").resolve(cacheId).resolve("diff").toRealPath()));
    }
  }

  private static long size(Path tarSplit) throws IOException {
    long[] sum = {0};
    read(tarSplit, (headers, _, size) -> sum[0] += headers.length + size);
    return sum[0];
  }

  private static void read(Path tarSplit, EntryVisitor visitor) throws IOException {
    try (InputStream in = new GZIPInputStream(Files.newInputStream(tarSplit), 64 * 1024);
        MappingIterator<JsonNode> entries =
            ImageDocuments.JSON.readerFor(JsonNode.class).readValues(in)) {
      while (entries.hasNextValue()) {
        JsonNode entry = entries.nextValue();
        if (entry.path("type").asInt() == 2) { // SegmentType in tar-split: raw bytes.
          visitor.visit(
              entry.hasNonNull("payload") ? entry.get("payload").binaryValue() : new byte[0],
              "",
              0);
        } else {
          visitor.visit(new byte[0], entry.path("name").asText(), entry.path("size").asLong());
        }
      }
    }
  }

  @Override
  public byte[] config() {
    return config.clone();
  }

  @Override
  public List<Layer> layers() {
    return List.copyOf(layers);
  }

  @Override
  public void write(Set<Layer> requested, ImageSink sink) throws IOException {
    byte[] buffer = Tar.newBuffer();
    for (Layer layer : requested) {
      LayerFiles location = Objects.requireNonNull(layerFiles.get(layer));
      OutputStream out = sink.layer(layer);
      read(
          location.tarSplit(),
          (headers, file, size) -> {
            out.write(headers);
            if (size > 0) {
              try (InputStream in = Files.newInputStream(resolveInside(location.diffDir(), file))) {
                Tar.copyExactly(in, out, size, buffer);
              }
            }
          });
    }
  }

  /** Resolves a file name, rejecting names and symlinks that lead out of the layer's directory. */
  private static Path resolveInside(Path diffDir, String name) throws IOException {
    try {
      Path file = Path.of(diffDir.toString(), name).toRealPath();
      if (file.startsWith(diffDir) && Files.isRegularFile(file)) {
        return file;
      }
    } catch (InvalidPathException e) {
      throw new IOException(e.getMessage(), e);
    }
    throw new IOException(PlainText.quoted(name) + " is no file of its layer");
  }
}
