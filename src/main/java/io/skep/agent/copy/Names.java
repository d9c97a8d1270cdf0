package io.skep.agent.copy;

import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** Iterates over the names in a directory, in bounded memory. */
interface Names extends Closeable {
  /** Returns the next name; null at the end. */
  @Nullable String next() throws IOException;

  int held();

  /** Returns the names in the order of the file system. */
  static Names unsorted(Directory directory) {
    return new Names() {
      private final Queue<String> some = new ArrayDeque<>();

      @Override
      public @Nullable String next() throws IOException {
        if (some.isEmpty()) {
          some.addAll(directory.nextNames());
        }
        return some.poll();
      }

      @Override
      public int held() {
        return some.size();
      }

      @Override
      public void close() {}
    };
  }

  /** Returns the names sorted. Uses an external merge sort if there are too many for memory. */
  final class Sorted implements Names {
    /** The limit on names in memory, both for one sorted run and for all levels of a tree walk. */
    static final int MOST_HELD = 32_768;

    /** Up to this many names are never spilled, because the file buffers would take more memory. */
    private static final int FEW = 256;

    private final Queue<Run> runs = new PriorityQueue<>(Comparator.comparing(Run::first));
    private final List<String> names = new ArrayList<>();
    private @Nullable Scratch file;
    private int taken;
    private String last = "";

    /** A sorted run in the temporary file, which is terminated by an empty name. */
    private record Run(String first, DataInputStream rest) {}

    /** Reads the whole directory, given how many names its ancestors keep in memory. */
    void read(Directory directory, Path scratch, int heldAbove) throws IOException {
      for (List<String> some = directory.nextNames();
          !some.isEmpty();
          some = directory.nextNames()) {
        Kernel.stopIfInterrupted();
        names.addAll(some);
        if (names.size() > MOST_HELD) {
          spill(scratch);
        }
      }
      if (file != null || names.size() > Math.max(FEW, MOST_HELD - heldAbove)) {
        spill(scratch);
      }
      names.sort(null);
    }

    private void spill(Path scratch) throws IOException {
      Scratch to = file == null ? new Scratch(scratch) : file;
      file = to;
      long start = to.end();
      names.sort(null);
      for (String name : names) {
        Wire.writeText(to.out(), name);
      }
      Wire.writeText(to.out(), "");
      names.clear();
      advance(to.from(start, 4096));
    }

    private void advance(DataInputStream run) throws IOException {
      String first = Wire.readText(run);
      if (!first.isEmpty()) {
        runs.add(new Run(first, run));
      }
    }

    /** Skips duplicates, which occur if a name is removed and re-created during the listing. */
    @Override
    public @Nullable String next() throws IOException {
      String name = take();
      while (last.equals(name)) {
        name = take();
      }
      last = name == null ? "" : name;
      return name;
    }

    private @Nullable String take() throws IOException {
      Run run = runs.poll();
      if (run == null) {
        return taken < names.size() ? names.get(taken++) : null;
      }
      advance(run.rest());
      return run.first();
    }

    @Override
    public int held() {
      return names.size();
    }

    @Override
    public void close() throws IOException {
      if (file != null) {
        file.close();
      }
    }
  }
}
