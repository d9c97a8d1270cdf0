package io.skep.agent.docker.image;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.skep.model.Sha256;
import io.skep.model.display.PlainText;
import io.skep.model.json.PlainJson;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;

/** Reads and hashes the JSON documents of OCI images: configs and manifests. */
final class ImageDocuments {
  static final ObjectMapper JSON = PlainJson.MAPPER;
  static final String TAR_LAYER_MEDIA_TYPE = "application/vnd.oci.image.layer.v1.tar";
  static final int MAX_DOCUMENT_BYTES = 4 << 20;

  private ImageDocuments() {}

  static String digest(byte[] bytes) {
    return "sha256:" + HexFormat.of().formatHex(Sha256.of(bytes));
  }

  /** Returns the hex part of a SHA-256 digest, which is its blob's file name; throws if invalid. */
  static String hex(String digest) throws IOException {
    if (!digest.matches("sha256:[0-9a-f]{64}")) {
      throw new IOException("digest: " + PlainText.quoted(digest) + " (expected: a SHA-256)");
    }
    return digest.substring("sha256:".length());
  }

  static byte[] readVerified(Path directory, String digest) throws IOException {
    try (InputStream in = Files.newInputStream(directory.resolve(hex(digest)))) {
      byte[] bytes = in.readNBytes(MAX_DOCUMENT_BYTES);
      if (!digest(bytes).equals(digest)) {
        throw new IOException(digest + " is damaged");
      }
      return bytes;
    }
  }

  /** Returns the digests of the uncompressed layers that an image config lists. */
  static List<String> diffIds(byte[] config) throws IOException {
    return texts(JSON.readTree(config).at("/rootfs/diff_ids"));
  }

  static List<String> texts(JsonNode list) {
    return list.valueStream().map(JsonNode::asText).toList();
  }
}
