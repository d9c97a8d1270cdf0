package io.skep.journal;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import io.skep.entity.cluster.ClusterEvent.SwarmInitialized;
import io.skep.entity.network.NetworkEvent.NetworkCreated;
import io.skep.entity.node.NodeEvent.NodeJoined;
import io.skep.journal.EventManifests.Manifest;
import io.skep.model.Meta;
import io.skep.model.Recorded;
import io.skep.model.json.IsoTimes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.NotSerializableException;
import java.io.UncheckedIOException;
import java.util.stream.Stream;
import org.apache.pekko.serialization.SerializerWithStringManifest;

/**
 * Serializes an event and its metadata as a CBOR array. Unknown fields are ignored, so optional
 * fields can be added at any time. Every other change of the format needs a new version and a step
 * in {@link EventMigrations}.
 */
public final class EventSerializer extends SerializerWithStringManifest {
  /** Stored with every event; must never change. */
  static final int IDENTIFIER = 53_001;

  private static final ObjectMapper CBOR =
      CBORMapper.builder()
          .addModule(new JavaTimeModule())
          .addModule(IsoTimes.module())
          .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
          .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
          .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .build();

  private final EventMigrations migrations;

  /** Called by Pekko. */
  public EventSerializer() {
    this(EventMigrations.CURRENT);
  }

  EventSerializer(EventMigrations migrations) {
    this.migrations = migrations;
  }

  /** Warms up Jackson's readers for the events with which every log begins. */
  public static void prepareReaders() {
    Stream.of(Meta.class, SwarmInitialized.class, NodeJoined.class, NetworkCreated.class)
        .forEach(CBOR::readerFor);
  }

  @Override
  public int identifier() {
    return IDENTIFIER;
  }

  @Override
  public String manifest(Object recorded) {
    return EventManifests.of(((Recorded<?>) recorded).event().getClass()).toString();
  }

  @Override
  public byte[] toBinary(Object object) {
    var recorded = (Recorded<?>) object;
    var bytes = new ByteArrayOutputStream(512);
    try (var out = CBOR.getFactory().createGenerator(bytes)) {
      out.writeStartArray(recorded, 2);
      CBOR.writeValue(out, recorded.meta());
      CBOR.writeValue(out, recorded.event());
      out.writeEndArray();
    } catch (IOException e) {
      throw new UncheckedIOException(manifest(object) + " cannot be written", e);
    }
    return bytes.toByteArray();
  }

  @Override
  public Object fromBinary(byte[] bytes, String manifestText) throws NotSerializableException {
    var writtenManifest = Manifest.parse(manifestText);
    var type = EventManifests.typeOf(writtenManifest.name());
    int current = EventManifests.of(type).version();
    if (writtenManifest.version() > current) {
      throw new NotSerializableException(
          "event form: "
              + manifestText
              + " (expected: version <= "
              + current
              + "); a newer Skep wrote it");
    }
    try {
      return writtenManifest.version() == current
          ? read(bytes, type)
          : migrate(bytes, writtenManifest, type);
    } catch (IOException e) {
      throw new UncheckedIOException(manifestText + " cannot be read", e);
    }
  }

  private static Recorded<?> read(byte[] bytes, Class<?> type) throws IOException {
    try (var in = CBOR.getFactory().createParser(bytes)) {
      in.nextToken();
      in.nextToken();
      var meta = CBOR.readValue(in, Meta.class);
      in.nextToken();
      return new Recorded<>(meta, CBOR.readValue(in, type));
    }
  }

  private Recorded<?> migrate(byte[] bytes, Manifest writtenManifest, Class<?> type)
      throws IOException {
    JsonNode metaAndEvent = CBOR.readTree(bytes);
    var event =
        migrations.migrate(writtenManifest, EventManifests.of(type).version(), metaAndEvent.get(1));
    return new Recorded<>(
        CBOR.treeToValue(metaAndEvent.get(0), Meta.class), CBOR.treeToValue(event, type));
  }
}
