package io.skep.api.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiVersion;
import io.skep.model.json.SpecJson;
import io.skep.model.spec.ServiceSpec;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;

/**
 * Reads and writes the JSON of the Docker Engine API in the same way as Go's encoding/json. When
 * writing, times are formatted as RFC3339Nano, and {@code < > &} are escaped. When reading, {@link
 * GoShape} first checks the types and reports errors with Go's messages, so Jackson only gets valid
 * input.
 */
public final class DockerMapper {
  private static final ObjectMapper MAPPER = create();

  private DockerMapper() {}

  private static ObjectMapper create() {
    JsonFactory factory = new JsonFactoryBuilder().characterEscapes(new GoEscapes()).build();
    SimpleModule times = new SimpleModule("docker-times");
    times.addSerializer(Instant.class, new GoTimeSerializer());
    return JsonMapper.builder(factory)
        .addModule(times)
        .addModule(SpecJson.goNumbers()) // formats floats as Go does
        .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
        .build();
  }

  /** Reads a record of the API. Throws a 400 with Go's message if a field has the wrong type. */
  public static <T extends Record> T read(JsonNode node, Class<T> type) {
    return convert(GoShape.normalize(node, type), type);
  }

  private static <T extends Record> T convert(JsonNode normalized, Class<T> type) {
    try {
      return MAPPER.treeToValue(normalized, type);
    } catch (JsonProcessingException e) {
      throw new ApiException(400, "json: " + e.getOriginalMessage());
    }
  }

  /** Reads a service spec, ignoring fields that this API version does not have. */
  public static ServiceSpec serviceSpec(JsonNode node, ApiVersion version) {
    JsonNode normalized = GoShape.normalize(node, ServiceSpec.class);
    FieldGates.removeNewerFields(normalized, version);
    return convert(normalized, ServiceSpec.class);
  }

  /** Whether a service spec sets a field that Skep does not know, and so cannot check. */
  public static boolean hasUnknownField(JsonNode spec) {
    return GoShape.hasUnknownField(spec, ServiceSpec.class);
  }

  /** Encodes a value as compact JSON, without a newline. */
  public static byte[] bytes(Object value) {
    try {
      return MAPPER.writeValueAsBytes(value);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("no JSON form: " + value.getClass().getName(), e);
    }
  }

  public static JsonNode parse(byte[] json) {
    try {
      return MAPPER.readTree(json);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot parse the handler's JSON response", e);
    }
  }

  /** Converts a value to a tree with the same contents as {@link #bytes}. */
  public static JsonNode tree(Object value) {
    return MAPPER.valueToTree(value);
  }

  /** Encodes compact JSON with a generator, without a newline. */
  public static byte[] write(JsonWriter writer) {
    ByteArrayOutputStream out = new ByteArrayOutputStream(1024);
    try (JsonGenerator json = MAPPER.getFactory().createGenerator(out)) {
      json.setCodec(MAPPER);
      writer.writeTo(json);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return out.toByteArray();
  }

  @FunctionalInterface
  public interface JsonWriter {
    void writeTo(JsonGenerator json) throws IOException;
  }

  private static final class GoTimeSerializer extends JsonSerializer<Instant> {
    @Override
    public void serialize(Instant value, JsonGenerator json, SerializerProvider provider)
        throws IOException {
      json.writeString(GoTime.format(value));
    }
  }
}
