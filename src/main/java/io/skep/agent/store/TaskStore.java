package io.skep.agent.store;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import io.skep.model.FormerNodes;
import io.skep.model.TaskId;
import io.skep.model.spec.node.NodeDescription;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The agent's local store, with one JSON file for each task. Credentials are not stored. Reading
 * throws {@link UncheckedIOException}; a file that cannot be parsed is renamed and reported.
 * Writing never throws: see {@link StoreFiles}.
 */
public final class TaskStore {
  private static final String SUFFIX = ".json";
  private static final String TERM_FILE = "term";
  private static final String DESCRIPTION_FILE = "description";
  private static final String LOG_POSITION_FILE = "log-position";
  private static final ObjectMapper JSON =
      JsonMapper.builder()
          .addModule(new JavaTimeModule())
          .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .defaultPropertyInclusion(
              JsonInclude.Value.construct(JsonInclude.Include.NON_NULL, JsonInclude.Include.ALWAYS))
          .build();

  private final Path directory;
  private final StoreFiles files;

  public TaskStore(Path directory) {
    this.directory = directory;
    this.files = new StoreFiles(directory);
  }

  public StoreFiles files() {
    return files;
  }

  /**
   * The contents of the store. {@code unreadable} has the files that could not be parsed, with the
   * reason. {@code term} is the highest Raft term from which this node has accepted assignments,
   * and {@code logPosition} the position of the leader's event log at the last of them. "Payloads"
   * are a container's secrets and configs, which a reboot erases.
   */
  public record Contents(
      List<StoredTask> tasks,
      List<String> unreadable,
      long term,
      AcceptedLogPosition logPosition,
      Optional<NodeDescription> description,
      List<TaskId> tasksMissingPayloads) {}

  public Contents readAll() {
    try {
      List<StoredTask> tasks = new ArrayList<>();
      List<String> unreadable = new ArrayList<>();
      try (Stream<Path> all =
          Files.isDirectory(directory) ? Files.list(directory) : Stream.empty()) {
        for (Path file : all.filter(path -> path.toString().endsWith(SUFFIX)).toList()) {
          read(String.valueOf(file.getFileName()), unreadable).ifPresent(tasks::add);
        }
      }
      return new Contents(
          tasks, unreadable, readTerm(unreadable), readLogPosition(), readDescription(), List.of());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Optional<StoredTask> read(String name, List<String> unreadable) throws IOException {
    byte[] content = files.read(name).orElse(null);
    if (content == null) {
      return Optional.empty();
    }
    try {
      return Optional.of(JSON.readValue(content, StoredTask.class));
    } catch (JsonProcessingException e) {
      String newName = name + ".unreadable";
      files.write(newName, content);
      files.delete(name);
      unreadable.add(directory.resolve(newName) + ": " + e.getOriginalMessage());
      return Optional.empty();
    }
  }

  /** Reads one task; empty if it is not stored or cannot be parsed. */
  public Optional<StoredTask> read(TaskId task) {
    try {
      return read(fileName(task), new ArrayList<>());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private long readTerm(List<String> unreadable) throws IOException {
    Path file = directory.resolve(TERM_FILE);
    if (!Files.exists(file)) {
      return 0;
    }
    String text = Files.readString(file).strip();
    try {
      return Long.parseLong(text);
    } catch (NumberFormatException e) {
      unreadable.add(file + ": " + text);
      return 0;
    }
  }

  /** Reads the node IDs from before the swarm was restored from a backup; NONE if it never was. */
  public FormerNodes readFormerNodes(List<String> unreadable) {
    try {
      byte[] content = files.read(FormerNodes.FILE).orElse(null);
      return content == null ? FormerNodes.NONE : JSON.readValue(content, FormerNodes.class);
    } catch (IOException e) {
      unreadable.add(directory.resolve(FormerNodes.FILE) + ": " + e.getMessage());
      return FormerNodes.NONE;
    }
  }

  private AcceptedLogPosition readLogPosition() throws IOException {
    return AcceptedLogPosition.parse(
        new String(files.read(LOG_POSITION_FILE).orElse(new byte[0]), StandardCharsets.UTF_8));
  }

  /** Treats a damaged file as missing, because Docker Engine supplies a new description. */
  private Optional<NodeDescription> readDescription() throws IOException {
    try {
      byte[] content = files.read(DESCRIPTION_FILE).orElse(new byte[0]);
      return Optional.ofNullable(JSON.readValue(content, NodeDescription.class));
    } catch (JsonProcessingException e) {
      return Optional.empty();
    }
  }

  /** Stores the node's description; returns the error if it is not on disk yet. */
  Optional<String> write(NodeDescription description) throws JsonProcessingException {
    return files.write(DESCRIPTION_FILE, JSON.writeValueAsBytes(description));
  }

  public void writeLogPosition(AcceptedLogPosition logPosition) {
    files.write(LOG_POSITION_FILE, logPosition.format().getBytes(StandardCharsets.UTF_8));
  }

  public void writeTerm(long term) {
    files.write(TERM_FILE, Long.toString(term).getBytes(StandardCharsets.UTF_8));
  }

  /** Stores a task; returns the error if it is not on disk yet. */
  public Optional<String> write(StoredTask stored) {
    try {
      return files.write(
          fileName(stored.task().id()), JSON.writeValueAsBytes(stored.withoutSecrets()));
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }

  public void delete(TaskId task) {
    files.delete(fileName(task));
  }

  private static String fileName(TaskId task) {
    return task.value() + SUFFIX;
  }
}
