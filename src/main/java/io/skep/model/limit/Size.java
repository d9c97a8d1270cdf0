package io.skep.model.limit;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/** The size of a spec: the length of its JSON, and an estimate of its heap usage in bytes. */
public record Size(long bytes, long heapBytes) {
  /** The heap overhead of each field name and each value, besides its text. */
  private static final long VALUE_OVERHEAD_BYTES = 32;

  private static final ObjectMapper JSON =
      JsonMapper.builder().addModule(new JavaTimeModule()).build();

  /** Measures a record, or a list of records, without buffering its JSON. */
  public static Size of(Object spec) {
    Counter counter = new Counter();
    try {
      JSON.writeValue(counter, spec);
    } catch (IOException e) {
      throw new UncheckedIOException("no JSON form: " + spec.getClass().getName(), e);
    }
    return new Size(counter.bytes, counter.bytes + counter.values * VALUE_OVERHEAD_BYTES);
  }

  /** Counts bytes, and estimates the values by counting separators, even those in strings. */
  private static final class Counter extends OutputStream {
    long bytes;
    long values;

    @Override
    public void write(int next) {
      bytes++;
      if (next == ',' || next == ':') {
        values++;
      }
    }

    @Override
    public void write(byte[] all, int from, int length) {
      for (int at = from; at < from + length; at++) {
        write(all[at]);
      }
    }
  }
}
