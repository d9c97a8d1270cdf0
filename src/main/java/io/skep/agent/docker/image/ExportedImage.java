package io.skep.agent.docker.image;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.agent.engine.ImageExchange.ImageSink;
import io.skep.agent.engine.ImageExchange.ImageSource;
import io.skep.agent.engine.ImageExchange.Layer;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Reads an image through {@code docker save}, which works with any image store and on any host. The
 * archive's manifest comes last, so the archive is fetched twice instead of buffered on disk.
 */
final class ExportedImage implements ImageSource {
  private static final int MAX_BUFFERED_BYTES = 16 << 20;
  private static final int MAX_ENTRIES = 10_000;

  private final Supplier<InputStream> export;
  private final byte[] config;
  private final List<Layer> layers = new ArrayList<>();
  private final Map<String, Layer> byFile = new HashMap<>();

  ExportedImage(Supplier<InputStream> export) throws IOException {
    this.export = export;
    Map<String, Tar.Entry> entries = new HashMap<>();
    Map<String, byte[]> heads = new HashMap<>();
    int[] remainingBytes = {MAX_BUFFERED_BYTES};
    read(
        (entry, in) -> {
          // Keep JSON files completely, and only the 4-byte magic number of other files.
          byte[] head = in.readNBytes((int) Math.min(entry.size(), 1));
          if (head.length == 1
              && (head[0] == '{' || head[0] == '[')
              && entry.size() <= Math.min(remainingBytes[0], ImageDocuments.MAX_DOCUMENT_BYTES)) {
            head = Arrays.copyOf(head, (int) entry.size());
            remainingBytes[0] -= in.readNBytes(head, 1, head.length - 1);
          } else if (entry.size() >= 4) {
            head = Arrays.copyOf(head, 1 + 3);
            in.readNBytes(head, 1, 3);
          }
          if (entries.size() < MAX_ENTRIES) {
            entries.put(entry.name(), entry);
            heads.put(entry.name(), head);
          }
          return head.length;
        });
    JsonNode manifest = ImageDocuments.JSON.readTree(get(heads, "manifest.json")).path(0);
    config = get(heads, manifest.path("Config").asText());
    List<String> diffIds = ImageDocuments.diffIds(config);
    List<String> files = ImageDocuments.texts(manifest.path("Layers"));
    if (diffIds.size() != files.size()) {
      throw new IOException("the engine's archive lacks layers of the image");
    }
    for (int i = 0; i < files.size(); i++) {
      // A layer's entry may be a link to another. A compressed layer's file is named by its digest.
      String link = get(entries, files.get(i)).linkTarget();
      String file = link.isEmpty() ? files.get(i) : link.replaceFirst("^\\.\\./", "");
      String compression = compression(get(heads, file));
      Layer layer =
          new Layer(
              compression.isEmpty() ? diffIds.get(i) : file.replaceFirst(".*/", "sha256:"),
              ImageDocuments.TAR_LAYER_MEDIA_TYPE + compression,
              get(entries, file).size());
      layers.add(layer);
      byFile.put(file, layer);
    }
  }

  private static String compression(byte[] head) {
    String magic = HexFormat.of().formatHex(head);
    return magic.startsWith("1f8b08") ? "+gzip" : magic.equals("28b52ffd") ? "+zstd" : "";
  }

  private static <T> T get(Map<String, T> files, String name) throws IOException {
    return Optional.ofNullable(files.get(name))
        .orElseThrow(() -> new IOException("the engine's archive of the image lacks " + name));
  }

  private void read(Tar.Visitor visitor) throws IOException {
    try (InputStream archive = export.get()) {
      Tar.read(new BufferedInputStream(archive, 128 * 1024), visitor);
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
    Set<Layer> remaining = new HashSet<>(requested);
    if (remaining.isEmpty()) {
      return;
    }
    read(
        (entry, in) -> {
          Layer layer = byFile.get(entry.name());
          if (layer == null || !remaining.remove(layer)) {
            return 0;
          }
          Tar.copyExactly(in, sink.layer(layer), layer.size(), Tar.newBuffer());
          return layer.size();
        });
    if (!remaining.isEmpty()) {
      throw new IOException("the image has changed while it was read");
    }
  }
}
