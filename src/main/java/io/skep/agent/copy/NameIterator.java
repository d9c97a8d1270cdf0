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
interface NameIterator extends Closeable {
  /** Returns the next name; null at the end. */
  @Nullable String next() throws IOException;

  int inMemoryCount();

  static NameIterator unsorted(Directory directory) {
    return new NameIterator() {
      private final Queue<String> batch = new ArrayDeque<>();

      @Override
      public @Nullable String next() throws IOException {
        if (batch.isEmpty()) {
          batch.addAll(directory.nextNames());
        }
        return batch.poll();
      }

      @Override
      public int inMemoryCount() {
        return batch.size();
      }

      @Override
      public void close() {}
    };
  }

  /** Returns the names sorted. Uses an external merge sort if there are too many for memory. */
  final class Sorted implements NameIterator {
    /** The limit on names in memory, both for one sorted run and for all levels of a tree walk. */
    static final int MAX_IN_MEMORY = 32_768;

    /** Up to this many names are never spilled, because the file buffers would take more memory. */
    private static final int SPILL_THRESHOLD = 256;

    private final Queue<Run> runs = new PriorityQueue<>(Comparator.comparing(Run::first));
    private final List<String> names = new ArrayList<>();
    private @Nullable ScratchFile file;
    private int nextIndex;
    private String previous = "";

    /** A sorted run in the temporary file, which is terminated by an empty name. */
    private record Run(String first, DataInputStream rest) {}

    /** Reads the whole directory, given how many names its ancestors keep in memory. */
    void read(Directory directory, Path scratchDir, int inMemoryAbove) throws IOException {
      for (List<String> batch = directory.nextNames();
          !batch.isEmpty();
          batch = directory.nextNames()) {
        Syscalls.throwIfInterrupted();
        names.addAll(batch);
        if (names.size() > MAX_IN_MEMORY) {
          spill(scratchDir);
        }
      }
      if (file != null || names.size() > Math.max(SPILL_THRESHOLD, MAX_IN_MEMORY - inMemoryAbove)) {
        spill(scratchDir);
      }
      names.sort(null);
    }

    private void spill(Path scratchDir) throws IOException {
      ScratchFile spillFile = file == null ? new ScratchFile(scratchDir) : file;
      file = spillFile;
      long start = spillFile.size();
      names.sort(null);
      for (String name : names) {
        Wire.writeText(spillFile.appendStream(), name);
      }
      Wire.writeText(spillFile.appendStream(), "");
      names.clear();
      advance(spillFile.readFrom(start, 4096));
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
      String name = pollSmallest();
      while (previous.equals(name)) {
        name = pollSmallest();
      }
      previous = name == null ? "" : name;
      return name;
    }

    private @Nullable String pollSmallest() throws IOException {
      Run run = runs.poll();
      if (run == null) {
        return nextIndex < names.size() ? names.get(nextIndex++) : null;
      }
      advance(run.rest());
      return run.first();
    }

    @Override
    public int inMemoryCount() {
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
