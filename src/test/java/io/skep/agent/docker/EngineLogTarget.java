package io.skep.agent.docker;

import static io.skep.fuzz.Laws.requireEqual;

import io.skep.agent.engine.EngineException;
import io.skep.api.json.GoTime;
import io.skep.fuzz.FuzzTarget;
import io.skep.fuzz.Inputs;
import io.skep.protocol.LogLine;
import io.skep.protocol.LogProtocol;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Reads a container's output from the engine, both as frames and as that of a TTY. */
public final class EngineLogTarget implements FuzzTarget {
  private static final String LINE = "2026-01-31T10:00:00.000000001Z hello\n";

  @Override
  public List<byte[]> seeds() {
    String length = "\0\0\0\0\0\0" + (char) LINE.length();
    return Inputs.of("\1" + length + LINE + "\2" + length + LINE, "\1\0\0\0\0\0\0\2\n\n");
  }

  @Override
  public List<String> words() {
    return List.of("\1\0\0\0\0\0\0\0", "\3", "\n" + LINE, "\n+1000000000-01-01T00:00:00Z ", "60");
  }

  @Override
  public int rounds() {
    return 300;
  }

  @Override
  public long allocation(int length) {
    // Each byte can be a line, which is encoded and decoded below.
    return FuzzTarget.super.allocation(length) + 8_192L * length;
  }

  @Override
  public boolean accepts(byte[] input) throws IOException {
    new LogReader(EngineLogTarget::pass).readRaw(new ByteArrayInputStream(input));
    try {
      new LogReader(EngineLogTarget::pass).readFrames(new ByteArrayInputStream(input));
      return true;
    } catch (IOException | EngineException refused) {
      return false;
    }
  }

  /** A container chooses what it prints, but not whether the manager can read it. */
  private static void pass(boolean stderr, Instant time, byte[] data) {
    LogLine.Stream stream = stderr ? LogLine.Stream.STDERR : LogLine.Stream.STDOUT;
    List<LogLine> arrived = new ArrayList<>();
    new LogProtocol.Reader(arrived::add).read(LogProtocol.line(new LogLine(stream, time, data)));
    requireEqual(arrived.getFirst().data(), data, "the manager gets the same bytes");
    requireEqual(
        Instant.parse(GoTime.formatFixed(arrived.getFirst().time())), time, "and the same time");
  }
}
