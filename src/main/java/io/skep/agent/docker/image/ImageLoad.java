package io.skep.agent.docker.image;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.agent.engine.ImageExchange;
import io.skep.agent.engine.ImageExchange.Layer;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * One {@code docker load} call, whose archive is streamed as the layers arrive. The archive omits
 * the layers that Docker already has. It names no tag, so a sender cannot replace other images.
 *
 * <p>The call uses its own socket, because an engine that fails stops reading the request, and the
 * reason must then be read from the response.
 */
final class ImageLoad implements ImageExchange.Load {
  private static final int MAX_RESPONSE_BYTES = 64 * 1024;
  private static final String MANIFEST_MEDIA_TYPE = "application/vnd.oci.image.manifest.v1+json";

  private final SocketChannel socket;
  private final OutputStream out;
  private final Set<Layer> missing; // the layers that Docker lacks
  private final Map<String, byte[]> documents;
  private final CompletionHandler completion;
  private int pendingPadding;

  interface CompletionHandler {
    /** Tags the image if {@code error} is empty, and otherwise removes what the load left. */
    void onComplete(String error) throws IOException;
  }

  /** Starts the request. {@code documents} are the archive's non-layer files, by path. */
  ImageLoad(
      SocketChannel socket,
      String path,
      Set<Layer> missing,
      Map<String, byte[]> documents,
      CompletionHandler completion)
      throws IOException {
    this.socket = socket;
    this.missing = missing;
    this.documents = documents;
    this.completion = completion;
    this.out = new RequestStream(Channels.newOutputStream(socket));
    long length =
        Stream.concat(
                    missing.stream().map(Layer::size),
                    documents.values().stream().map(it -> (long) it.length))
                .mapToLong(size -> Tar.header("", 0).length + size + Tar.paddingBytes(size))
                .sum()
            + Tar.endOfArchive().length;
    out.write(
        """
        POST %s HTTP/1.0\r
        Host: docker\r
        Content-Type: application/x-tar\r
        Content-Length: %d\r
        \r
        """
            .formatted(path, length)
            .getBytes(UTF_8));
  }

  /** Returns the archive's metadata files for Docker's classic image store. */
  static Map<String, byte[]> classicDocuments(byte[] config, List<Layer> layers)
      throws IOException {
    ArrayNode manifest = ImageDocuments.JSON.createArrayNode();
    ArrayNode files =
        manifest
            .addObject()
            .put("Config", blobPath(ImageDocuments.digest(config)))
            .putArray("Layers");
    for (Layer layer : layers) {
      files.add(blobPath(layer.digest()));
    }
    return Map.of(
        blobPath(ImageDocuments.digest(config)), config, "manifest.json", bytes(manifest));
  }

  /** Returns the manifest for containerd's store; its digest becomes the image's ID there. */
  static byte[] manifest(byte[] config, List<Layer> layers) {
    ObjectNode manifest =
        ImageDocuments.JSON
            .createObjectNode()
            .put("schemaVersion", 2)
            .put("mediaType", MANIFEST_MEDIA_TYPE);
    fillDescriptor(
        manifest.putObject("config"), "application/vnd.oci.image.config.v1+json", config);
    ArrayNode all = manifest.putArray("layers");
    for (Layer layer : layers) {
      String compression = layer.mediaType().replaceFirst("^.*?(?:[.+](gzip|zstd))?$", "$1");
      all.addObject()
          .put(
              "mediaType",
              ImageDocuments.TAR_LAYER_MEDIA_TYPE
                  + (compression.isEmpty() ? "" : "+" + compression))
          .put("digest", layer.digest())
          .put("size", layer.size());
    }
    return bytes(manifest);
  }

  /** Returns the archive's metadata files for containerd's store. */
  static Map<String, byte[]> containerdDocuments(byte[] config, byte[] manifest)
      throws IOException {
    ObjectNode index = ImageDocuments.JSON.createObjectNode().put("schemaVersion", 2);
    fillDescriptor(index.putArray("manifests").addObject(), MANIFEST_MEDIA_TYPE, manifest);
    return Map.of(
        blobPath(ImageDocuments.digest(config)),
        config,
        blobPath(ImageDocuments.digest(manifest)),
        manifest,
        "index.json",
        bytes(index),
        "oci-layout",
        "{\"imageLayoutVersion\":\"1.0.0\"}".getBytes(UTF_8));
  }

  private static void fillDescriptor(ObjectNode descriptor, String type, byte[] content) {
    descriptor
        .put("mediaType", type)
        .put("digest", ImageDocuments.digest(content))
        .put("size", content.length);
  }

  private static byte[] bytes(JsonNode json) {
    return json.toString().getBytes(UTF_8);
  }

  private static String blobPath(String digest) throws IOException {
    return "blobs/sha256/" + ImageDocuments.hex(digest);
  }

  @Override
  public Set<Layer> missing() {
    return missing;
  }

  @Override
  public OutputStream layer(Layer layer) throws IOException {
    beginEntry(blobPath(layer.digest()), layer.size());
    return out;
  }

  private void beginEntry(String name, long size) throws IOException {
    out.write(new byte[pendingPadding]);
    out.write(Tar.header(name, size));
    pendingPadding = Tar.paddingBytes(size);
  }

  @Override
  public void finish() throws IOException {
    for (Map.Entry<String, byte[]> document : documents.entrySet()) {
      beginEntry(document.getKey(), document.getValue().length);
      out.write(document.getValue());
    }
    out.write(new byte[pendingPadding + Tar.endOfArchive().length]);
    completion.onComplete(parseError(readResponse()));
  }

  private String readResponse() throws IOException {
    ByteBuffer response = ByteBuffer.allocate(MAX_RESPONSE_BYTES);
    try {
      int read = 0;
      while (read >= 0 && response.hasRemaining()) {
        read = socket.read(response);
      }
    } catch (SocketException reset) {
      // The engine resets the connection after its response if it left part of the archive unread.
      if (response.position() == 0) {
        throw reset;
      }
    }
    return new String(response.array(), 0, response.position(), UTF_8);
  }

  /** Returns the error in a response, or "". Containerd reports unpack errors as plain output. */
  static String parseError(String response) throws IOException {
    String[] parts = response.split("\r\n\r\n", 2);
    String body = parts.length == 2 ? parts[1].strip() : "";
    if (!body.startsWith("{")) {
      return body.isEmpty() ? "it has closed the connection" : body;
    }
    boolean isLoaded = false;
    for (JsonNode line :
        ImageDocuments.JSON.readerFor(JsonNode.class).<JsonNode>readValues(body).readAll()) {
      String output = line.path("stream").asText();
      String error =
          line.at("/errorDetail/message")
              .asText(line.path("message").asText(output.startsWith("Error") ? output : ""));
      if (!error.isEmpty()) {
        return error.strip();
      }
      isLoaded |= output.startsWith("Loaded image");
    }
    return isLoaded ? "" : "it has not confirmed the image";
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }

  /** Replaces a write error with the error message from the engine's response. */
  private final class RequestStream extends FilterOutputStream {
    RequestStream(OutputStream socket) {
      super(socket);
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
      try {
        out.write(bytes, from, length);
      } catch (IOException broken) {
        if (socket.isOpen()) {
          completion.onComplete(parseError(readResponse()));
        }
        throw broken;
      }
    }
  }
}
