package io.skep.agent.docker.image;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import io.skep.agent.engine.ImageExchange.Layer;
import io.skep.agent.engine.ImageExchange.Sink;
import io.skep.agent.engine.ImageExchange.Source;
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
final class ClassicFiles implements Source {
  private final byte[] config;
  private final List<Layer> layers = new ArrayList<>();
  private final Map<Layer, Stored> stored = new HashMap<>();

  private record Stored(Path list, Path files) {}

  private interface Parts {
    /** Receives one tar-split entry: either raw header bytes, or a file's name and size. */
    void add(byte[] headers, String file, long size) throws IOException;
  }

  /** Opens an image. Layer sizes are cached, as computing one reads the whole tar-split file. */
  ClassicFiles(Path root, String id, Map<String, Long> sizes) throws IOException {
    config = Documents.read(root.resolve("image/overlay2/imagedb/content/sha256"), id);
    String chain = "";
    for (String digest : Documents.layersOf(config)) {
      chain =
          chain.isEmpty()
              ? digest
              : Documents.digest((chain + " " + digest).getBytes(StandardCharsets.UTF_8));
      Path entry = root.resolve("image/overlay2/layerdb/sha256").resolve(Documents.hex(chain));
      Path list = entry.resolve("tar-split.json.gz");
      String cache = Files.readString(entry.resolve("cache-id")).strip();
      Long known = sizes.get(digest);
      Layer layer = new Layer(digest, Documents.PLAIN_LAYER, known == null ? size(list) : known);
      sizes.put(digest, layer.size());
      layers.add(layer);
      stored.putIfAbsent(
          layer,
          new Stored(list, root.resolve("overlay2").resolve(cache).resolve("diff").toRealPath()));
    }
  }

  private static long size(Path list) throws IOException {
    long[] sum = {0};
    read(list, (headers, _, size) -> sum[0] += headers.length + size);
    return sum[0];
  }

  private static void read(Path list, Parts parts) throws IOException {
    try (InputStream in = new GZIPInputStream(Files.newInputStream(list), 64 * 1024);
        MappingIterator<JsonNode> all = Documents.JSON.readerFor(JsonNode.class).readValues(in)) {
      while (all.hasNextValue()) {
        JsonNode part = all.nextValue();
        if (part.path("type").asInt() == 2) {
          parts.add(
              part.hasNonNull("payload") ? part.get("payload").binaryValue() : new byte[0], "", 0);
        } else {
          parts.add(new byte[0], part.path("name").asText(), part.path("size").asLong());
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
  public void write(Set<Layer> wanted, Sink sink) throws IOException {
    byte[] buffer = Tar.buffer();
    for (Layer layer : wanted) {
      Stored place = Objects.requireNonNull(stored.get(layer));
      OutputStream out = sink.layer(layer);
      read(
          place.list(),
          (headers, file, size) -> {
            out.write(headers);
            if (size > 0) {
              try (InputStream in = Files.newInputStream(within(place.files(), file))) {
                Tar.copy(in, out, size, buffer);
              }
            }
          });
    }
  }

  /** Resolves a file name, rejecting names and symlinks that lead out of the layer's directory. */
  private static Path within(Path files, String name) throws IOException {
    try {
      Path file = Path.of(files.toString(), name).toRealPath();
      if (file.startsWith(files) && Files.isRegularFile(file)) {
        return file;
      }
    } catch (InvalidPathException e) {
      throw new IOException(e.getMessage(), e);
    }
    throw new IOException(PlainText.quoted(name) + " is no file of its layer");
  }
}
