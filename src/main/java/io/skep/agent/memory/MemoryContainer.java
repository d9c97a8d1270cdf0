package io.skep.agent.memory;

import io.skep.agent.engine.ContainerRequest;
import io.skep.agent.engine.ContainerSummary;
import io.skep.agent.engine.ContainerView;
import io.skep.agent.engine.ContainerView.Health;
import io.skep.agent.engine.ContainerView.Phase;
import io.skep.agent.engine.TaskLabels;
import io.skep.model.inventory.VolumeSurvey;
import io.skep.model.spec.Ending;
import io.skep.model.spec.PortConfig;
import io.skep.model.spec.PublishMode;
import io.skep.model.spec.container.Mount;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A container of an in-memory engine. Not thread-safe; the engine synchronizes access. */
final class MemoryContainer {
  record Line(boolean stderr, byte[] data) {
    /** Returns the line as {@code docker logs --details} shows it, with no attributes. */
    byte[] withDetails() {
      byte[] detailed = new byte[data.length + 1];
      detailed[0] = ' ';
      System.arraycopy(data, 0, detailed, 1, data.length);
      return detailed;
    }
  }

  /** Above the kernel's maximum PID, so that the agent never finds a host process by it. */
  private static final long PID = 5_000_000;

  final String id;
  final ContainerRequest request;
  final Program program; // the script of its simulated behaviour
  String name;
  Phase phase = Phase.CREATED;
  Health health;
  @Nullable Ending ending; // what stopped it; null if it runs or exited on its own
  private @Nullable Instant startedAt;
  private final List<Line> lines = new ArrayList<>();
  private long exitCode;
  private String error = "";

  MemoryContainer(String id, ContainerRequest request, Program program) {
    this.id = id;
    this.request = request;
    this.name = request.name();
    this.program = program;
    this.health = program.healthAfter() == null ? Health.NONE : Health.STARTING;
  }

  /** Starts the container; returns the error message if that fails. */
  Optional<String> start(Instant now) {
    String startError = program.startError();
    if (startError != null) {
      exitCode = program.exitCode();
      error = startError;
      return Optional.of(startError);
    }
    if (phase != Phase.RUNNING) {
      phase = Phase.RUNNING;
      startedAt = now;
      exitCode = 0;
      ending = null;
      health = health == Health.NONE ? health : Health.STARTING;
    }
    return Optional.empty();
  }

  void end(long code) {
    phase = Phase.ENDED;
    exitCode = code;
  }

  /** Ends the container as an engine shutdown would. */
  void endByEngineStop(long code) {
    end(code);
    ending = Ending.of(Ending.Kind.ENGINE_STOPPED);
  }

  /** Applies a due health change or exit, and returns Docker's names of the resulting events. */
  List<String> tick(Instant now) {
    List<String> events = new ArrayList<>();
    if (phase != Phase.RUNNING) {
      return events;
    }
    if (health == Health.STARTING && hasElapsed(program.healthAfter(), now)) {
      health = program.healthy() ? Health.HEALTHY : Health.UNHEALTHY;
      events.add(program.healthy() ? "health_status: healthy" : "health_status: unhealthy");
    }
    if (hasElapsed(program.runTime(), now)) {
      end(program.exitCode());
      events.add("die");
    }
    return events;
  }

  private boolean hasElapsed(@Nullable Duration after, Instant now) {
    Instant start = startedAt;
    return after != null && start != null && !now.isBefore(start.plus(after));
  }

  void write(boolean stderr, byte[] data) {
    lines.add(new Line(stderr, data));
  }

  List<Line> output() {
    return List.copyOf(lines);
  }

  Map<String, String> labels() {
    return TaskLabels.withCurrentTask(name, request.labels()); // a later task may have reused it
  }

  boolean hasLabels(Map<String, @Nullable String> labels) {
    return labels.entrySet().stream()
        .allMatch(
            label -> {
              String value = labels().get(label.getKey());
              return value != null && (label.getValue() == null || value.equals(label.getValue()));
            });
  }

  ContainerSummary summary() {
    List<Mount> mounts = Objects.requireNonNullElse(request.spec().mounts(), List.of());
    return new ContainerSummary(
        id,
        name,
        Objects.requireNonNullElse(request.spec().image(), ""),
        labels(),
        phase == Phase.RUNNING,
        mounts.stream()
            .filter(mount -> "volume".equals(mount.type()) && !mount.readOnly())
            .flatMap(mount -> Stream.ofNullable(mount.source()))
            .collect(Collectors.toSet()));
  }

  /** Returns empty if this container does not mount the volume. */
  Optional<VolumeSurvey.User> asUserOf(String volume) {
    String task = labels().getOrDefault(TaskLabels.TASK_ID, "");
    boolean writes = summary().writableVolumes().contains(volume);
    return Objects.requireNonNullElse(request.spec().mounts(), List.<Mount>of()).stream()
        .filter(mount -> volume.equals(mount.source()))
        .findAny()
        .map(_ -> new VolumeSurvey.User(name, task, phase == Phase.RUNNING, writes));
  }

  ContainerView view() {
    boolean running = phase == Phase.RUNNING;
    return new ContainerView(
        id,
        name,
        String.valueOf(request.spec().image()),
        labels(),
        phase,
        startedAt,
        health,
        running ? PID : 0,
        exitCode,
        error,
        request.spec().tty(),
        running
            ? request.hostPorts().stream().map(MemoryContainer::withHostPort).toList()
            : List.of(),
        "",
        "",
        false);
  }

  private static PortConfig withHostPort(PortConfig port) {
    return new PortConfig(
        null,
        port.protocol(),
        port.targetPort(),
        port.publishedPort() == 0 ? 32768 : port.publishedPort(), // the first ephemeral port
        PublishMode.HOST.toString());
  }
}
