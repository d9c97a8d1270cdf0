package io.skep.model.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.io.IOException;
import java.math.BigDecimal;

/**
 * Converts specs to and from Docker's JSON, to merge, compare or copy them as a whole. Code that
 * needs a single field should read the spec's record instead.
 */
public final class SpecJson {
  private static final ObjectMapper MAPPER =
      JsonMapper.builder()
          .addModule(goNumbers())
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .build();

  private SpecJson() {}

  /** Returns a module that writes a {@code double} as Go writes a float32. */
  public static SimpleModule goNumbers() {
    return new SimpleModule("go-numbers").addSerializer(double.class, new GoFloatSerializer());
  }

  /** Returns the spec's JSON, as the API shows it. */
  public static JsonNode tree(Record spec) {
    return MAPPER.valueToTree(spec);
  }

  /** Parses a spec, dropping unknown fields; a wrong type is an IllegalArgumentException. */
  public static <T extends Record> T read(JsonNode json, Class<T> type) {
    try {
      return MAPPER.treeToValue(json, type);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(
          "not a " + type.getSimpleName() + ": " + e.getOriginalMessage(), e);
    }
  }

  /** Round-trips a spec through JSON, as the event log does, so empty lists become absent. */
  public static <T extends Record> T roundTrip(T spec, Class<T> type) {
    return read(MAPPER.valueToTree(spec), type);
  }

  /** Writes the shortest form, without a fraction if it is zero. */
  private static final class GoFloatSerializer extends JsonSerializer<Double> {
    @Override
    public void serialize(Double value, JsonGenerator json, SerializerProvider provider)
        throws IOException {
      BigDecimal decimal = new BigDecimal(Float.toString(value.floatValue()));
      json.writeNumber(decimal.stripTrailingZeros().toPlainString());
    }
  }
}
