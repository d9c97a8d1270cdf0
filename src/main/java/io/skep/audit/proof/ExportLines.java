package io.skep.audit.proof;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.model.json.PlainJson;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * Encodes an export of the event log: a gzip file of JSON lines that can be verified against the
 * log's Merkle tree. A tile is a group of 256 hashes, of events (level 0) or of tiles (level 1).
 *
 * <p>The first line has the checkpoint (the tree's signed size and root) and the key. Then come the
 * tiles of level 1 and the last, partial tile of level 0, which together yield the root. The events
 * follow in order, every 256 preceded by their tile. Each hash is thus verified before it is
 * needed, so that a reader can name the event that is wrong.
 *
 * <p>If older events are archived, the first line also has the subtree roots ("peaks") at the end
 * of the archive, and the tiles omit the earlier hashes. Before the tiles come the "kept" events,
 * which lie outside the exported range but are needed to interpret it, and their signature (the
 * "seal").
 *
 * <p>The tree verifies an event even if retention has erased its payload ("emptied"). So each tile
 * line, and the seal, also has a signed list of its emptied events (the "gaps"), and the checkpoint
 * announces this in an extra line. Releases before 0.5.0 neither write nor read these lists.
 */
public final class ExportLines {
  static final String FORMAT = "skep-export/1";

  /** The format of an export that begins after an archive. */
  static final String FORMAT_WITH_ARCHIVE = "skep-export/2";

  /** The group name of the kept events, for {@link #gaps}. */
  public static final String KEPT_GROUP = "kept";

  static final String KEPT_PREFIX = "{\"kept\":";
  static final String EVENT_PREFIX = "{\"event\":";
  static final String PAYLOAD_PREFIX = ",\"payload\":\"";
  static final String PAYLOAD_SUFFIX = "\"}";
  static final String EMPTIED_SUFFIX = ",\"emptied\":true}";

  /** The checkpoint's first extra line; its presence announces the signed lists of gaps. */
  static final String SIGNS_GAPS = "skep-export\n";

  /** Starts the checkpoint's extra line with the key that signed the previous archive file. */
  static final String SIGNER_PREFIX = "signer ";

  private ExportLines() {}

  /** Returns the signed checkpoint for the first line. */
  public static String checkpoint(SignerKey key, Checkpoint checkpoint, ExportStart start) {
    return key.signedNote(checkpoint.text() + checkpointSuffix(start));
  }

  static String checkpointSuffix(ExportStart start) {
    return SIGNS_GAPS
        + (start.previousFile().isEmpty() ? "" : "previous " + start.previousFile() + "\n")
        + (start.signer() == null ? "" : SIGNER_PREFIX + start.signer() + "\n");
  }

  /**
   * Returns the signed list of the emptied events, by their position in the group; "" if there are
   * none. The group is the path of a tile, or {@link #KEPT_GROUP}.
   */
  public static String gaps(SignerKey key, Hash root, String group, BitSet emptied) {
    return emptied.isEmpty()
        ? ""
        : key.signedNote(
            gapsPrefix(root, group)
                + Base64.getEncoder().encodeToString(emptied.toByteArray())
                + "\n");
  }

  /** The second line is not a number, so the text cannot be mistaken for a checkpoint. */
  static String gapsPrefix(Hash root, String group) {
    return "skep-emptied-events\n" + root + "\n" + group + "\n";
  }

  public static byte[] header(VerifierKey key, String checkpoint, ExportStart start) {
    ObjectNode json =
        PlainJson.MAPPER
            .createObjectNode()
            .put("format", start.archivedIndex() == 0 ? FORMAT : FORMAT_WITH_ARCHIVE)
            .put("key", key.toString())
            .put("checkpoint", checkpoint);
    if (start.archivedIndex() > 0) {
      ArrayNode peaks =
          json.put("after", start.archivedIndex())
              .put("previous", start.previousFile())
              .putArray("peaks");
      start.tree().peaks().forEach(peak -> peaks.add(peak.toString()));
    }
    return line(json.toString());
  }

  public static byte[] keptEvent(byte[] leaf, byte @Nullable [] payload) {
    return event(KEPT_PREFIX, leaf, payload);
  }

  /** The line with the signed Merkle root of the kept events, and their {@link #gaps}. */
  public static byte[] seal(SignerKey key, long archivedIndex, Hash root, String gaps) {
    return seal(key.signedNote(sealText(archivedIndex, root)), gaps);
  }

  static byte[] seal(String note, String gaps) {
    return line(PlainJson.MAPPER.createObjectNode().put("seal", note), gaps);
  }

  /** The second line is not a number, so the text cannot be mistaken for a checkpoint. */
  static String sealText(long archivedIndex, Hash root) {
    return "skep kept events\nafter " + archivedIndex + "\n" + root + "\n";
  }

  public static byte[] tile(int level, TilePath tile, byte[] hashes, String gaps) {
    return line(
        PlainJson.MAPPER
            .createObjectNode()
            .put("tile", level + "/" + tile)
            .put("hashes", Base64.getEncoder().encodeToString(hashes)),
        gaps);
  }

  /** The line of an event: its Merkle leaf (JSON), and its payload unless emptied (null). */
  public static byte[] event(byte[] leaf, byte @Nullable [] payload) {
    return event(EVENT_PREFIX, leaf, payload);
  }

  private static byte[] event(String start, byte[] leaf, byte @Nullable [] payload) {
    return line(
        start
            + new String(leaf, StandardCharsets.UTF_8)
            + (payload == null
                ? EMPTIED_SUFFIX
                : PAYLOAD_PREFIX + Base64.getEncoder().encodeToString(payload) + PAYLOAD_SUFFIX));
  }

  private static byte[] line(ObjectNode json, String gaps) {
    return line((gaps.isEmpty() ? json : json.put("gaps", gaps)).toString());
  }

  private static byte[] line(String json) {
    return (json + "\n").getBytes(StandardCharsets.UTF_8);
  }
}
