package io.skep.model.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.datatype.jsr310.deser.InstantDeserializer;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Optional;

/**
 * A fast parser and formatter for the format of {@link Instant#toString}. The JDK's general
 * formatter takes as long for one instant as Jackson does for the rest of a task's status.
 */
public final class IsoTimes {
  private static final String TEMPLATE = "0000-00-00T00:00:00.000000000";
  private static final int SECONDS_END = 19;
  private static final long YEAR_10000_EPOCH_SECOND = 253_402_300_800L;

  private IsoTimes() {}

  /** Returns a module that overrides a previously added {@code JavaTimeModule} for instants. */
  public static SimpleModule module() {
    return new SimpleModule("iso-times")
        .addSerializer(Instant.class, new Serializer())
        .addDeserializer(Instant.class, new Deserializer());
  }

  public static String format(Instant time) {
    if (time.getEpochSecond() < 0 || time.getEpochSecond() >= YEAR_10000_EPOCH_SECOND) {
      return time.toString();
    }
    int nanos = time.getNano();
    LocalDateTime utc = LocalDateTime.ofEpochSecond(time.getEpochSecond(), nanos, ZoneOffset.UTC);
    char[] text = (TEMPLATE + "Z").toCharArray();
    putDigits(text, 4, utc.getYear());
    putDigits(text, 7, utc.getMonthValue());
    putDigits(text, 10, utc.getDayOfMonth());
    putDigits(text, 13, utc.getHour());
    putDigits(text, 16, utc.getMinute());
    putDigits(text, SECONDS_END, utc.getSecond());
    putDigits(text, TEMPLATE.length(), nanos);
    int end = nanos == 0 ? SECONDS_END : nanos % 1_000_000 == 0 ? 23 : nanos % 1_000 == 0 ? 26 : 29;
    text[end] = 'Z';
    return new String(text, 0, end + 1);
  }

  private static void putDigits(char[] text, int end, int number) {
    for (int at = end - 1, rest = number; rest > 0; at--, rest /= 10) {
      text[at] = (char) ('0' + rest % 10);
    }
  }

  /** Parses the form that {@link #format} usually writes; empty for any other, valid or not. */
  public static Optional<Instant> parse(String text) {
    int end = text.length() - 1;
    if (end < SECONDS_END || end > TEMPLATE.length() || text.charAt(end) != 'Z') {
      return Optional.empty();
    }
    char[] padded = TEMPLATE.toCharArray();
    for (int at = 0; at < end; at++) {
      char given = text.charAt(at);
      if (padded[at] == '0' ? given < '0' || given > '9' : given != padded[at]) {
        return Optional.empty();
      }
      padded[at] = given;
    }
    try {
      return Optional.of(
          LocalDate.of(number(padded, 0, 4), number(padded, 5, 7), number(padded, 8, 10))
              .atTime(
                  number(padded, 11, 13),
                  number(padded, 14, 16),
                  number(padded, 17, 19),
                  number(padded, 20, 29))
              .toInstant(ZoneOffset.UTC));
    } catch (DateTimeException invalid) {
      return Optional.empty();
    }
  }

  private static int number(char[] text, int from, int to) {
    int number = 0;
    for (int at = from; at < to; at++) {
      number = number * 10 + text[at] - '0';
    }
    return number;
  }

  private static final class Serializer extends JsonSerializer<Instant> {
    @Override
    public void serialize(Instant time, JsonGenerator out, SerializerProvider provider)
        throws IOException {
      out.writeString(format(time));
    }
  }

  private static final class Deserializer extends JsonDeserializer<Instant> {
    @Override
    public Instant deserialize(JsonParser in, DeserializationContext context) throws IOException {
      Optional<Instant> parsed =
          in.hasToken(JsonToken.VALUE_STRING) ? parse(in.getText()) : Optional.empty();
      return parsed.isPresent()
          ? parsed.get()
          : InstantDeserializer.INSTANT.deserialize(in, context);
    }
  }
}
