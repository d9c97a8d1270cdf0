package io.skep.audit.proof;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * The lines of an export, a gzip file of JSON lines.
 *
 * <p>The first has the checkpoint and the key. Then come the tiles of level 1 and the partial tile
 * of level 0, which together give the root. The events follow in order; before each 256 of them
 * comes their tile. So each hash is known to be right before it is needed, and a reader can say
 * which event is wrong.
 */
public final class ExportLines {
  /** The format and its version. */
  static final String FORMAT = "skep-export/1";

  static final String EVENT = "{\"event\":";
  static final String PAYLOAD = ",\"payload\":\"";
  static final String END = "\"}";

  static final String EMPTIED = ",\"emptied\":true}";

  private ExportLines() {}

  /** The first line. */
  public static byte[] head(VerifierKey key, String checkpoint) {
    return line(
        "{\"format\":\"%s\",\"key\":\"%s\",\"checkpoint\":\"%s\"}"
            .formatted(
                FORMAT,
                key,
                new String(JsonStringEncoder.getInstance().quoteAsString(checkpoint))));
  }

  /** The line of a tile. */
  public static byte[] tile(int level, TilePath tile, byte[] hashes) {
    return line(
        "{\"tile\":\"%d/%s\",\"hashes\":\"%s\"}"
            .formatted(level, tile, Base64.getEncoder().encodeToString(hashes)));
  }

  /**
   * The line of an event.
   *
   * @param payload null if the retention has removed it
   */
  public static byte[] event(byte[] leaf, byte @Nullable [] payload) {
    return line(
        EVENT
            + new String(leaf, StandardCharsets.UTF_8)
            + (payload == null
                ? EMPTIED
                : PAYLOAD + Base64.getEncoder().encodeToString(payload) + END));
  }

  private static byte[] line(String json) {
    return (json + "\n").getBytes(StandardCharsets.UTF_8);
  }
}
