package io.skep.protocol;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.util.JsonRecyclerPools;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import io.skep.model.json.IsoTimes;
import io.skep.protocol.AgentMessage.Assignments;
import io.skep.protocol.Frame.Assign;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Encodes, decodes and splits {@link Frame}s, the messages between agents and managers. */
public final class FrameCodec {
  private static final Logger LOG = LoggerFactory.getLogger(FrameCodec.class);

  /** Shares Jackson's buffers, which are per thread by default; each session has two threads. */
  private static final JsonFactory JSON_FACTORY =
      JsonFactory.builder().recyclerPool(JsonRecyclerPools.newBoundedPool(8)).build();

  private static final ObjectMapper JSON =
      JsonMapper.builder(JSON_FACTORY)
          .addModule(new JavaTimeModule())
          .addModule(IsoTimes.module())
          .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .disable(DeserializationFeature.FAIL_ON_INVALID_SUBTYPE)
          .defaultPropertyInclusion(
              JsonInclude.Value.construct(JsonInclude.Include.NON_NULL, JsonInclude.Include.ALWAYS))
          .build();
  private static final ObjectWriter WRITER = JSON.writerFor(Frame.class);
  private static final ObjectReader READER = JSON.readerFor(Frame.class);

  public static final int MAX_FRAME_CHARS = 16 << 20;

  static final int MAX_TASKS_PER_PART = 64;

  /** The maximum number of objects of one kind in one part of a {@link NetworkUpdate}. */
  private static final int MAX_ENTRIES_PER_PART = 5_000;

  /** Idle nodes send only heartbeats, so these bypass Jackson. "well" means healthy. */
  private static final String HEARTBEAT = "{\"t\":\"beat\",\"well\":true}";

  private static final String HEARTBEAT_PREFIX = "{\"t\":\"beat\",\"well\":true,\"at\":\"";
  private static final String HEARTBEAT_SUFFIX = "\"}";

  private FrameCodec() {}

  /** Encodes a frame as JSON; throws {@link FrameException} if it is too large. */
  public static String encode(Frame frame) {
    if (frame instanceof Frame.Heartbeat beat && beat.well() && beat.conditions().isEmpty()) {
      Instant at = beat.at();
      return at == null ? HEARTBEAT : HEARTBEAT_PREFIX + IsoTimes.format(at) + HEARTBEAT_SUFFIX;
    }
    try {
      String text = WRITER.writeValueAsString(frame);
      if (text.length() > MAX_FRAME_CHARS) {
        throw new FrameException(
            "frame too large: %d characters (expected: <= %d)"
                .formatted(text.length(), MAX_FRAME_CHARS));
      }
      return text;
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("frame cannot be encoded as JSON: " + frame.getClass(), e);
    }
  }

  /** Skips a frame of unknown type; throws {@link FrameException} if the text is no frame. */
  public static Optional<Frame> decode(String text) {
    if (text.equals(HEARTBEAT)) {
      return Optional.of(new Frame.Heartbeat(true));
    }
    int end = text.length() - HEARTBEAT_SUFFIX.length();
    Optional<Instant> at =
        text.startsWith(HEARTBEAT_PREFIX)
                && text.endsWith(HEARTBEAT_SUFFIX)
                && end > HEARTBEAT_PREFIX.length()
            ? IsoTimes.parse(text.substring(HEARTBEAT_PREFIX.length(), end))
            : Optional.empty();
    return at.isPresent() ? Optional.of(new Frame.Heartbeat(true, at.get())) : read(text);
  }

  private static Optional<Frame> read(String text) {
    if (text.length() > MAX_FRAME_CHARS) {
      throw new FrameException(
          "frame too large: %d characters (expected: <= %d)"
              .formatted(text.length(), MAX_FRAME_CHARS));
    }
    try {
      Frame frame = READER.readValue(text);
      if (frame == null) {
        LOG.info("ignored a frame of unknown type: {}", excerpt(text));
        return Optional.empty();
      }
      if (requiredFields(frame).anyMatch(Objects::isNull)) {
        throw new FrameException(
            "not a frame: " + frame.getClass().getSimpleName() + " lacks a field");
      }
      return Optional.of(frame);
    } catch (JsonProcessingException e) {
      // Do not log the text: it may contain credentials.
      throw new FrameException("not a frame: " + e.getClass().getSimpleName(), e);
    }
  }

  /** Returns the fields that must not be null. Constructors check the lists when copying them. */
  private static Stream<?> requiredFields(Frame frame) {
    return switch (frame) {
      case Frame.Register each -> Stream.of(each.node(), each.description());
      case Frame.Describe each -> Stream.of(each.description());
      case Frame.Reports each ->
          each.reports().stream().flatMap(report -> Stream.of(report.id(), report.status()));
      case Frame.Networks each -> Stream.of(each.update());
      case Frame.Neighbours each -> Stream.of(each.address()); // the node's gossip peers
      case Frame.Role each -> Stream.of(each.role());
      case Frame.Logs each -> Stream.of(each.id(), each.task(), each.options());
      case Frame.LogsEnd each -> Stream.of(each.id());
      case Frame.Tunnel each -> Stream.of(each.id(), each.manager()); // relays the Docker API
      // A request or response of a later release is decoded as null.
      case Frame.Ask _, Frame.Answer _ -> Stream.empty();
      case Frame.Heartbeat _,
          Frame.Pace _, // sets the heartbeat interval
          Frame.Leave _,
          Frame.Stop _,
          Frame.Assign _,
          Frame.NetworksApplied _,
          Frame.Stored _, // acknowledges task reports
          Frame.Again _, // requests a new registration
          Frame.Managers _,
          Frame.Cell _, // assigns a gossip group
          Frame.StandBy _, // requests standby sessions with the other managers
          Frame.Clocks _ -> // lists the nodes with skewed clocks
          Stream.empty();
    };
  }

  private static String excerpt(String text) {
    return text.substring(0, Math.min(text.length(), 40));
  }

  /** Splits assignments into parts that fit a frame each, unless one task is too large. */
  public static List<Assign> split(Assignments assignments) {
    List<Assign> parts = new ArrayList<>();
    List<AssignedTask> tasks = assignments.tasks();
    int from = 0;
    do {
      int to = partEnd(tasks, from);
      boolean more = to < tasks.size();
      parts.add(
          new Assign(
              assignments.term(),
              assignments.generation(),
              assignments.complete(),
              more,
              tasks.subList(from, to),
              more ? List.of() : assignments.dropped(),
              assignments.position()));
      from = to;
    } while (from < tasks.size());
    return parts;
  }

  /** Splits an update into parts that fit into a frame each. */
  public static List<Frame.Networks> split(NetworkUpdate update) {
    List<Frame.Networks> parts = new ArrayList<>();
    int maxEntries =
        Stream.of(update.nodes(), update.networks(), update.services(), update.tasks())
            .mapToInt(List::size)
            .max()
            .orElse(0);
    int from = 0;
    do {
      int to = from + MAX_ENTRIES_PER_PART;
      parts.add(
          new Frame.Networks(
              new NetworkUpdate(
                  update.version(),
                  update.complete() && from == 0,
                  to < maxEntries,
                  update.port(),
                  slice(update.nodes(), from, to),
                  slice(update.networks(), from, to),
                  slice(update.services(), from, to),
                  slice(update.tasks(), from, to),
                  from == 0 ? update.removed() : List.of())));
      from = to;
    } while (from < maxEntries);
    return parts;
  }

  private static <T> List<T> slice(List<T> all, int from, int to) {
    return all.subList(Math.min(from, all.size()), Math.min(to, all.size()));
  }

  /** Returns the end index of the part that starts at {@code from}, so that it fits a frame. */
  private static int partEnd(List<AssignedTask> tasks, int from) {
    int to = from;
    long size = 0;
    while (to < tasks.size() && to < from + MAX_TASKS_PER_PART) {
      size +=
          tasks.get(to).dependencies().payloads().stream()
              .mapToLong(p -> p.base64().length())
              .sum();
      if (to > from && size > MAX_FRAME_CHARS / 2) {
        break;
      }
      to++;
    }
    return to;
  }
}
