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
 * What the tree records of an event: a leaf. Everything is in it but the payload, of which it has
 * the SHA-256. So leaves are small and can be shown to everybody, and still prove an event whose
 * payload was deleted.
 *
 * @param index in the log, from 1; the leaf's number in the tree is one less
 * @param term in which the event was written
 * @param time when it was written, in milliseconds
 * @param entity the persistence id
 * @param number the sequence number within the entity
 * @param serializer the id of the serializer of the payload
 * @param manifest the name and version of the payload's format
 * @param payload SHA-256 of the payload, hex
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

  /** The SHA-256 of a payload, hex. */
  public static String digest(byte[] payload) {
    return HexFormat.of().formatHex(Sha256.of(payload));
  }

  /**
   * The leaf: a JSON object with the fields in this order and no spaces. This is what is hashed, so
   * it must never change for existing events; another form needs another {@code version}.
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

  /**
   * Reads a leaf.
   *
   * @throws IllegalArgumentException if it has another form
   */
  public static EventRecord parse(byte[] leaf) {
    try (JsonParser in = JSON.createParser(leaf)) {
      require(in.nextToken() == JsonToken.START_OBJECT);
      require(number(in, "version") == 1);
      EventRecord read =
          new EventRecord(
              number(in, "index"),
              number(in, "term"),
              Instant.parse(text(in, "time")),
              text(in, "entity"),
              number(in, "number"),
              Math.toIntExact(number(in, "serializer")),
              text(in, "manifest"),
              text(in, "payload"));
      require(in.nextToken() == JsonToken.END_OBJECT);
      require(DIGEST.matcher(read.payload()).matches());
      var _ = read.time().toEpochMilli(); // as a journal stores it
      return read;
    } catch (IOException | DateTimeException | ArithmeticException e) {
      throw new IllegalArgumentException("not an event of version 1", e);
    }
  }

  private static long number(JsonParser in, String field) throws IOException {
    require(field.equals(in.nextFieldName()) && in.nextToken() == JsonToken.VALUE_NUMBER_INT);
    return in.getLongValue();
  }

  private static String text(JsonParser in, String field) throws IOException {
    require(field.equals(in.nextFieldName()) && in.nextToken() == JsonToken.VALUE_STRING);
    return in.getText();
  }

  private static void require(boolean expected) {
    if (!expected) {
      throw new IllegalArgumentException("not an event of version 1");
    }
  }
}
