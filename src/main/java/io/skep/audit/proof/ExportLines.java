package io.skep.audit.proof;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.model.json.PlainJson;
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
 *
 * <p>If the log begins in an archive, the first line also has the peaks of the tree there, and the
 * tiles lack the earlier hashes. Before the tiles come the events from outside of the range that
 * are needed to understand it, and a signature of these.
 */
public final class ExportLines {
  /** The format and its version. */
  static final String FORMAT = "skep-export/1";

  /** The format of an export that begins after an archive. */
  static final String SHORTENED = "skep-export/2";

  static final String KEPT = "{\"kept\":";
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

  /** The first line of an export that begins after an archive. */
  public static byte[] head(VerifierKey key, String checkpoint, ExportStart start) {
    ObjectNode json =
        PlainJson.MAPPER
            .createObjectNode()
            .put("format", SHORTENED)
            .put("key", key.toString())
            .put("checkpoint", checkpoint)
            .put("after", start.after())
            .put("previous", start.piece());
    ArrayNode peaks = json.putArray("peaks");
    start.tree().peaks().forEach(peak -> peaks.add(peak.toString()));
    return line(json.toString());
  }

  /** The line of an event outside of the range; see {@link #event}. */
  public static byte[] kept(byte[] leaf, byte @Nullable [] payload) {
    return event(KEPT, leaf, payload);
  }

  /** The line that signs the events outside of the range, by the root of a tree over just these. */
  public static byte[] seal(SignerKey key, long after, Hash root) {
    String text = sealText(after, root);
    return line(
        PlainJson.MAPPER
            .createObjectNode()
            .put("seal", text + "\n" + key.sign(text) + "\n")
            .toString());
  }

  /** Its second line is no number, so it cannot pass for a checkpoint. */
  static String sealText(long after, Hash root) {
    return "skep kept events\nafter " + after + "\n" + root + "\n";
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
    return event(EVENT, leaf, payload);
  }

  private static byte[] event(String start, byte[] leaf, byte @Nullable [] payload) {
    return line(
        start
            + new String(leaf, StandardCharsets.UTF_8)
            + (payload == null
                ? EMPTIED
                : PAYLOAD + Base64.getEncoder().encodeToString(payload) + END));
  }

  private static byte[] line(String json) {
    return (json + "\n").getBytes(StandardCharsets.UTF_8);
  }
}
