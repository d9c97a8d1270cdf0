package io.skep.protocol;

import static io.skep.fuzz.Laws.require;
import static io.skep.fuzz.Laws.requireEqual;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.skep.fuzz.FuzzTarget;
import io.skep.fuzz.Inputs;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Decodes a frame of the session between an agent and a manager. */
public final class FrameTarget implements FuzzTarget {
  @Override
  public List<byte[]> seeds() throws IOException {
    String golden = new String(Inputs.resource("golden/session/frames-1.jsonl"), ISO_8859_1);
    return Inputs.of(golden.split("\n"));
  }

  @Override
  public List<String> words() {
    return List.of(
        "[null]",
        "{}",
        "[]",
        "\"\"",
        "true",
        "[",
        "{\"a\":",
        "\"t\":\"networks\",",
        "\"update\":{}",
        "\\ud800",
        "register",
        "assign",
        "ask",
        "answer",
        "reports",
        "+1000000000");
  }

  @Override
  public boolean accepts(byte[] input) throws ReflectiveOperationException {
    Optional<Frame> frame;
    try {
      frame = FrameCodec.decode(new String(input, UTF_8));
    } catch (FrameException refused) {
      return false;
    }
    if (frame.isEmpty()) {
      return false;
    }
    requireWhole(frame.get());
    if (frame.get() instanceof Frame.Reports reports) {
      for (TaskReport report : reports.reports()) {
        requireWhole(report);
      }
    }
    String written = FrameCodec.encode(frame.get());
    requireEqual(
        FrameCodec.decode(written).map(FrameCodec::encode),
        Optional.of(written),
        "a written frame reads the same");
    return true;
  }

  /** Questions and answers of a later release arrive as null. */
  private static void requireWhole(Object part) throws ReflectiveOperationException {
    for (RecordComponent field : part.getClass().getRecordComponents()) {
      require(
          field.getAccessor().invoke(part) != null
              || field.getAnnotatedType().isAnnotationPresent(Nullable.class)
              || field.getType() == AgentQuestion.class
              || field.getType() == AgentAnswer.class,
          part.getClass().getSimpleName() + " has its " + field.getName());
    }
  }
}
