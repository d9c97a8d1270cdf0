package io.skep.state.checkpoint;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.deser.std.StdDelegatingDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.StdSerializer;
import com.fasterxml.jackson.databind.util.StdConverter;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import com.fasterxml.jackson.datatype.pcollections.PCollectionsModule;
import io.skep.model.EntityKind;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.state.ArchivedState;
import io.skep.state.ObjectName;
import io.skep.state.Slot;
import io.skep.state.SwarmView;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Map;
import java.util.function.Function;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * Writes and reads a view (the swarm's state) as CBOR. The log stores views in this form in place
 * of archived events, so later releases must read it; see {@code docs/dev/storage-format.md}.
 */
public final class ViewFormat {
  private static final String SEPARATOR = "|";

  private static final ObjectMapper CBOR =
      CBORMapper.builder()
          .addModule(new JavaTimeModule())
          .addModule(new PCollectionsModule())
          .addModule(mapSupport())
          .visibility(PropertyAccessor.GETTER, Visibility.NONE)
          .visibility(PropertyAccessor.IS_GETTER, Visibility.NONE)
          .visibility(PropertyAccessor.FIELD, Visibility.ANY)
          .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
          .build();

  private static final ObjectWriter SORTED =
      CBOR.copy().configure(JsonNodeFeature.WRITE_PROPERTIES_SORTED, true).writer();

  private ViewFormat() {}

  /** Writes a view and closes the stream. */
  public static void write(SwarmView view, OutputStream out) throws IOException {
    CBOR.writeValue(out, view);
  }

  /** Serializes part of a view in a form that does not depend on the order of its maps. */
  static byte[] canonicalBytes(Object part) throws IOException {
    return SORTED.writeValueAsBytes(CBOR.<JsonNode>valueToTree(part));
  }

  public static SwarmView read(InputStream in) throws IOException {
    return CBOR.readValue(in, SwarmView.class);
  }

  public static byte[] toGzip(ArchivedState state) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    CBOR.writeValue(new GZIPOutputStream(bytes), state);
    return bytes.toByteArray();
  }

  public static ArchivedState fromGzip(InputStream in) throws IOException {
    return CBOR.readValue(new GZIPInputStream(in), ArchivedState.class);
  }

  /** Adds what Jackson lacks: composite map keys, and persistent sorted maps. */
  private static SimpleModule mapSupport() {
    return new SimpleModule()
        .addKeySerializer(ObjectName.class, keySerializer(ObjectName.class, ViewFormat::keyText))
        .addKeyDeserializer(ObjectName.class, keyDeserializer(ViewFormat::parseObjectName))
        .addKeySerializer(Slot.class, keySerializer(Slot.class, ViewFormat::keyText))
        .addKeyDeserializer(Slot.class, keyDeserializer(ViewFormat::parseSlot))
        .addDeserializer(
            PSortedMap.class, new StdDelegatingDeserializer<>(new SortedMapConverter()));
  }

  /** Converts the view's only sorted map, from log indexes to removed nodes. */
  private static final class SortedMapConverter
      extends StdConverter<Map<Long, NodeId>, PSortedMap<Long, NodeId>> {
    @Override
    public PSortedMap<Long, NodeId> convert(Map<Long, NodeId> read) {
      return TreePMap.from(read);
    }
  }

  private static String keyText(ObjectName name) {
    return name.kind().persistenceId(name.name());
  }

  private static ObjectName parseObjectName(String text) {
    String[] parts = text.split("\\|", 2);
    return new ObjectName(EntityKind.of(text), parts[1]);
  }

  private static String keyText(Slot slot) {
    NodeId node = slot.node();
    return slot.number() + SEPARATOR + slot.service() + SEPARATOR + (node == null ? "" : node);
  }

  private static Slot parseSlot(String text) {
    String[] parts = text.split("\\|", -1);
    return new Slot(
        new ServiceId(parts[1]),
        Long.parseLong(parts[0]),
        parts[2].isEmpty() ? null : new NodeId(parts[2]));
  }

  private static <T> StdSerializer<T> keySerializer(Class<T> type, Function<T, String> text) {
    return new StdSerializer<>(type) {
      @Override
      public void serialize(T value, JsonGenerator out, SerializerProvider provider)
          throws IOException {
        out.writeFieldName(text.apply(value));
      }
    };
  }

  private static KeyDeserializer keyDeserializer(Function<String, Object> value) {
    return new KeyDeserializer() {
      @Override
      public Object deserializeKey(String text, DeserializationContext context) {
        return value.apply(text);
      }
    };
  }
}
