package io.skep.audit.proof;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.skep.model.Sha256;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * The Merkle tree leaf of an event: all of its metadata, and the SHA-256 of its payload. Leaves are
 * therefore small, safe to disclose, and still prove an event whose payload was deleted.
 *
 * @param index in the log, from 1; the leaf's number in the tree is one less
 * @param time when the event was written (in Raft term {@code term}), with millisecond precision
 * @param entity the persistence id
 * @param number the sequence number within the entity
 * @param serializer the id of the payload's serializer
 * @param manifest the name and version of the payload's format
 * @param payload the SHA-256 of the payload, in hex
 */
public record EventRecord(
    long index,
    long term,
    Instant time,
    String entity,
    long number,
    int serializer,
    String manifest,
    String payload) {
  private static final JsonFactory JSON = new JsonFactory();
  private static final Pattern DIGEST = Pattern.compile("[0-9a-f]{64}");

  public static String digest(byte[] payload) {
    return HexFormat.of().formatHex(Sha256.of(payload));
  }

  /**
   * Encodes the leaf as a JSON object with a fixed field order and no spaces. These bytes are
   * hashed, so they must never change for existing events; a new encoding needs a new {@code
   * version}.
   */
  public byte[] toBytes() {
    StringBuilder json = new StringBuilder(256);
    json.append("{\"version\":1,\"index\":").append(index);
    json.append(",\"term\":").append(term);
    json.append(",\"time\":\"").append(time);
    json.append("\",\"entity\":\"");
    JsonStringEncoder.getInstance().quoteAsString(entity, json);
    json.append("\",\"number\":").append(number);
    json.append(",\"serializer\":").append(serializer);
    json.append(",\"manifest\":\"");
    JsonStringEncoder.getInstance().quoteAsString(manifest, json);
    json.append("\",\"payload\":\"").append(payload).append("\"}");
    return json.toString().getBytes(StandardCharsets.UTF_8);
  }

  /** Parses {@link #toBytes}; throws {@link IllegalArgumentException} for anything else. */
  public static EventRecord parse(byte[] leaf) {
    try (JsonParser in = JSON.createParser(leaf)) {
      require(in.nextToken() == JsonToken.START_OBJECT);
      require(readNumber(in, "version") == 1);
      EventRecord parsed =
          new EventRecord(
              readNumber(in, "index"),
              readNumber(in, "term"),
              Instant.parse(readText(in, "time")),
              readText(in, "entity"),
              readNumber(in, "number"),
              Math.toIntExact(readNumber(in, "serializer")),
              readText(in, "manifest"),
              readText(in, "payload"));
      require(in.nextToken() == JsonToken.END_OBJECT);
      require(DIGEST.matcher(parsed.payload()).matches());
      var _ = parsed.time().toEpochMilli(); // throws if no journal could store this time
      return parsed;
    } catch (IOException | DateTimeException | ArithmeticException e) {
      throw new IllegalArgumentException("not an event of version 1", e);
    }
  }

  private static long readNumber(JsonParser in, String field) throws IOException {
    require(field.equals(in.nextFieldName()) && in.nextToken() == JsonToken.VALUE_NUMBER_INT);
    return in.getLongValue();
  }

  private static String readText(JsonParser in, String field) throws IOException {
    require(field.equals(in.nextFieldName()) && in.nextToken() == JsonToken.VALUE_STRING);
    return in.getText();
  }

  private static void require(boolean condition) {
    if (!condition) {
      throw new IllegalArgumentException("not an event of version 1");
    }
  }
}
