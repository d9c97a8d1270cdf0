package io.skep.audit.proof;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.model.json.PlainJson;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.BitSet;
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
 *
 * <p>The tree proves an event with or without its content. So the line of a tile, and the one that
 * signs the events from outside, also sign which of their events have no content. An extension line
 * of the checkpoint says that the file does so; files of releases before 0.5.0 do not. These
 * releases ignore the additions.
 */
public final class ExportLines {
  /** The format and its version. */
  static final String FORMAT = "skep-export/1";

  /** The format of an export that begins after an archive. */
  static final String SHORTENED = "skep-export/2";

  /** The name of the events outside of the range, for {@link #gaps}. */
  public static final String KEPT_GROUP = "kept";

  static final String KEPT = "{\"kept\":";
  static final String EVENT = "{\"event\":";
  static final String PAYLOAD = ",\"payload\":\"";
  static final String END = "\"}";

  static final String EMPTIED = ",\"emptied\":true}";

  /** The first extension line of the checkpoint, in a file that signs its gaps. */
  static final String SIGNS_GAPS = "skep-export\n";

  /** Begins the extension line with the key of the previous piece. */
  static final String SIGNER = "signer ";

  private ExportLines() {}

  /** Returns the signed checkpoint for the first line. */
  public static String checkpoint(SignerKey key, Checkpoint checkpoint, ExportStart start) {
    return key.note(checkpoint.text() + extension(start));
  }

  static String extension(ExportStart start) {
    return SIGNS_GAPS
        + (start.piece().isEmpty() ? "" : "previous " + start.piece() + "\n")
        + (start.signer() == null ? "" : SIGNER + start.signer() + "\n");
  }

  /**
   * Signs which events of a group have no content; returns the empty text if all have theirs.
   *
   * @param group the path of a tile, or {@link #KEPT_GROUP}
   * @param emptied their positions in the group
   */
  public static String gaps(SignerKey key, Hash root, String group, BitSet emptied) {
    return emptied.isEmpty()
        ? ""
        : key.note(
            gapsPrefix(root, group)
                + Base64.getEncoder().encodeToString(emptied.toByteArray())
                + "\n");
  }

  /** Its second line is no number, so it cannot pass for a checkpoint. */
  static String gapsPrefix(Hash root, String group) {
    return "skep-emptied-events\n" + root + "\n" + group + "\n";
  }

  /** The first line. */
  public static byte[] head(VerifierKey key, String checkpoint, ExportStart start) {
    ObjectNode json =
        PlainJson.MAPPER
            .createObjectNode()
            .put("format", start.after() == 0 ? FORMAT : SHORTENED)
            .put("key", key.toString())
            .put("checkpoint", checkpoint);
    if (start.after() > 0) {
      ArrayNode peaks =
          json.put("after", start.after()).put("previous", start.piece()).putArray("peaks");
      start.tree().peaks().forEach(peak -> peaks.add(peak.toString()));
    }
    return line(json.toString());
  }

  /** The line of an event outside of the range; see {@link #event}. */
  public static byte[] kept(byte[] leaf, byte @Nullable [] payload) {
    return event(KEPT, leaf, payload);
  }

  /**
   * The line that signs the events outside of the range, by the root of a tree over just these.
   *
   * @param gaps see {@link #gaps}
   */
  public static byte[] seal(SignerKey key, long after, Hash root, String gaps) {
    return seal(key.note(sealText(after, root)), gaps);
  }

  static byte[] seal(String note, String gaps) {
    return line(PlainJson.MAPPER.createObjectNode().put("seal", note), gaps);
  }

  /** Its second line is no number, so it cannot pass for a checkpoint. */
  static String sealText(long after, Hash root) {
    return "skep kept events\nafter " + after + "\n" + root + "\n";
  }

  /**
   * The line of a tile.
   *
   * @param gaps see {@link #gaps}
   */
  public static byte[] tile(int level, TilePath tile, byte[] hashes, String gaps) {
    return line(
        PlainJson.MAPPER
            .createObjectNode()
            .put("tile", level + "/" + tile)
            .put("hashes", Base64.getEncoder().encodeToString(hashes)),
        gaps);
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

  private static byte[] line(ObjectNode json, String gaps) {
    return line((gaps.isEmpty() ? json : json.put("gaps", gaps)).toString());
  }

  private static byte[] line(String json) {
    return (json + "\n").getBytes(StandardCharsets.UTF_8);
  }
}
