package io.skep.api.task;

import static io.skep.simulation.Specs.description;
import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.LeaderClient;
import io.skep.command.Commands;
import io.skep.diagnosis.network.NetworkCheck;
import io.skep.entity.node.NodeCommand.JoinNode;
import io.skep.entity.node.NodeCommand.RemoveNode;
import io.skep.entity.service.ServiceCommand.CreateService;
import io.skep.entity.service.ServiceCommand.RemoveService;
import io.skep.entity.task.TaskCommand.AssignTask;
import io.skep.entity.task.TaskCommand.CreateTask;
import io.skep.entity.task.TaskCommand.ReportTaskStatus;
import io.skep.entity.task.TaskEvent.TaskCreated;
import io.skep.model.IdSource;
import io.skep.model.NodeId;
import io.skep.model.Sealed;
import io.skep.model.SealedBytes;
import io.skep.model.SecretBox;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.ContainerStatus;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.protocol.LogLine;
import io.skep.protocol.LogOptions;
import io.skep.protocol.TaskLogs;
import io.skep.state.LiveView;
import io.skep.state.World;
import io.skep.testbed.Wait;
import io.skep.testdata.Life;
import io.skep.testdata.Specs;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.SinkQueueWithCancel;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/**
 * The logs of several tasks are merged into one stream. Slow readers and clients must not block the
 * event log.
 */
final class LogStreamTest {
  private static final ServiceId SERVICE = new ServiceId("s1");
  private static final NodeId NODE = new NodeId("n1");
  private static final ActorTestKit ACTORS =
      ActorTestKit.create(ConfigFactory.parseString("pekko.actor.provider = local"));

  private final World world = new World();
  private final LiveView view = new LiveView();
  private final FakeLogs logs = new FakeLogs();

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  @Test
  void readersThatEndWhileTheyAreOpenedDoNotCutOffTheOthers() {
    service();
    running("t1");
    running("t2");
    feed();

    List<String> lines = strings(stream(false));

    assertThat(lines).containsExactlyInAnyOrder("of t1", "of t2");
  }

  /**
   * Readers must not be opened on the thread that feeds the view, as a blocked reader would block
   * the event log.
   */
  @Test
  void aReaderThatWaitsDoesNotHoldUpTheLog() {
    service();
    feed();
    SinkQueueWithCancel<ByteString> lines = stream(true);
    logs.gate = new CountDownLatch(1);
    running("t1");
    feed();
    await().until(() -> logs.opened.containsKey("t1"));

    running("t2");
    feed();
    assertThat(view.current().index()).isEqualTo(world.log().size());
    assertThat(logs.opened.get("t1")).isNotEqualTo(Thread.currentThread());

    logs.gate.countDown();
    assertThat(List.of(next(lines), next(lines))).containsExactlyInAnyOrder("of t1", "of t2");
    lines.cancel();
  }

  @Test
  void followingEndsWhenTheServiceIsGoneAndItsReadersHaveEnded() {
    service();
    running("t1");
    feed();
    SinkQueueWithCancel<ByteString> lines = stream(true);
    assertThat(next(lines)).isEqualTo("of t1");

    world.service("s1", new RemoveService());
    running("t2");
    feed();
    assertThat(strings(lines)).isSubsetOf("of t2");
  }

  @Test
  void aReaderThatIsOpenedAfterTheClientHasGoneIsClosed() {
    service();
    feed();
    SinkQueueWithCancel<ByteString> lines = stream(true);
    logs.gate = new CountDownLatch(1);
    running("t1");
    feed();
    await().until(() -> logs.opened.containsKey("t1"));
    lines.cancel();
    logs.gate.countDown();

    await().until(() -> logs.closed.containsKey("t1"));
  }

  @Test
  void tasksThatCannotBeReadAreNamedOnceAfterTheLinesOfTheOthers() {
    service();
    List.of("away1", "t1", "away2", "t2").forEach(this::running);
    feed();

    assertThat(strings(stream(false)))
        .hasSize(3)
        .contains("of t1", "of t2")
        .endsWith("Error grabbing logs: node is away\n");
  }

  @Test
  void theTasksOfARemovedNodeAreNoError() {
    service();
    running("away1");
    feed();
    assertThat(strings(stream(false))).containsExactly("Error grabbing logs: node is away\n");

    world.node("n1", new RemoveNode(true));
    feed();
    assertThat(strings(stream(false))).isEmpty();
  }

  @Test
  void followingGoesOnWithoutATaskThatCannotBeRead() {
    service();
    running("away1");
    feed();
    SinkQueueWithCancel<ByteString> lines = stream(true);
    await().until(() -> logs.opened.containsKey("away1"));
    running("t1");
    feed();
    assertThat(next(lines)).isEqualTo("of t1");

    world.service("s1", new RemoveService());
    feed();
    assertThat(strings(lines)).containsExactly("Error grabbing logs: node is away\n");
  }

  @Test
  void followingEndsWithTheErrorIfNoRunningTaskCanBeRead() {
    service();
    List.of("mute1", "mute2").forEach(this::running);
    feed();

    assertThat(strings(stream(true)))
        .containsExactly("Error grabbing logs: no reading (on alpha)\n");
  }

  @Test
  void anErrorNamesTheHostOfTheTask() {
    service();
    running("mute1");
    feed();

    assertThat(strings(stream(false)))
        .containsExactly("Error grabbing logs: no reading (on alpha)\n");
  }

  @Test
  void followingGoesOnAfterTheLastLineWhenANodeIsBack() {
    service();
    running("flaky");
    feed();
    SinkQueueWithCancel<ByteString> lines = stream(true, 10);

    assertThat(List.of(next(lines), next(lines))).containsExactly("before", "of flaky");
    assertThat(logs.options.get("flaky"))
        .isEqualTo(new LogOptions(true, true, true, Life.START.plusNanos(1), null, -1));
    world.service("s1", new RemoveService());
    feed();
    assertThat(strings(lines)).isEmpty();
  }

  @Test
  void aTailDoesNotCutWhatIsWrittenWhileANodeIsAway() {
    service();
    running("away1");
    feed();
    Instant before = Instant.now();
    SinkQueueWithCancel<ByteString> lines = stream(true, 3);

    LogOptions again =
        await().until(() -> logs.options.get("away1"), it -> it != null && it.tail() < 0);
    assertThat(again.since()).isBetween(before, Instant.now());
    lines.cancel();
  }

  private SinkQueueWithCancel<ByteString> stream(boolean follow) {
    return stream(follow, -1);
  }

  private SinkQueueWithCancel<ByteString> stream(boolean follow, long tail) {
    LogQuery request = new LogQuery(true, true, follow, false, false, null, tail);
    return LogStream.of(
            swarm(),
            LogStream.TaskSelector.ofService(SERVICE),
            request,
            new LogFrames(false, false, false),
            Thread::startVirtualThread)
        // Lines that wait leave together.
        .mapConcat(
            batch ->
                Stream.of(batch.utf8String().split("(?=of |Error)"))
                    .map(ByteString::fromString)
                    .toList())
        .runWith(Sink.queue(), ACTORS.system());
  }

  private ActiveSwarm swarm() {
    return new ActiveSwarm(
        view,
        unused(Commands.class),
        logs,
        NetworkCheck.withoutAgents(view),
        (index, limit) -> List.of(),
        new NoSecrets(),
        (urls, roots) -> {
          throw new UnsupportedOperationException("external CA");
        },
        (meta, kind, id, reason) -> {},
        LeaderClient.SINGLE_MANAGER,
        new IdSource(new Random(1)));
  }

  private static <T> T unused(Class<T> type) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> {
              throw new UnsupportedOperationException(method.getName());
            }));
  }

  private void service() {
    world.node(
        "n1",
        new JoinNode(
            Specs.node("active"),
            description("alpha", 1),
            io.skep.simulation.Specs.status(true),
            null));
    world.service("s1", new CreateService(Specs.service("web", 2)));
  }

  private void running(String id) {
    world.task(
        id,
        new CreateTask(
            new TaskCreated(
                SERVICE,
                "web",
                Map.of(),
                1,
                null,
                1,
                Specs.task("alpine"),
                null,
                TaskState.RUNNING,
                null,
                null)));
    world.task(id, new AssignTask(NODE, status(TaskState.ASSIGNED, null), null));
    ContainerStatus container = new ContainerStatus("c" + id, 1, 0);
    world.task(id, new ReportTaskStatus(NODE, status(TaskState.RUNNING, container)));
  }

  private static TaskStatus status(TaskState state, @Nullable ContainerStatus container) {
    return new TaskStatus(Life.START, state, "test", null, container, null);
  }

  private void feed() {
    int from = (int) view.current().index();
    view.feed(world.log().subList(from, world.log().size()));
  }

  private static String next(SinkQueueWithCancel<ByteString> lines) {
    return lines
        .pull()
        .toCompletableFuture()
        .orTimeout(Wait.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
        .join()
        .map(ByteString::utf8String)
        .orElse("(end)");
  }

  private static List<String> strings(SinkQueueWithCancel<ByteString> lines) {
    return Stream.generate(() -> next(lines)).takeWhile(line -> !line.equals("(end)")).toList();
  }

  /** Writes one line and ends while it is opened, once its gate is open. */
  private static final class FakeLogs implements TaskLogs {
    final Map<String, Thread> opened = new ConcurrentHashMap<>();
    final Map<String, Boolean> closed = new ConcurrentHashMap<>();
    final Map<String, LogOptions> options = new ConcurrentHashMap<>();
    volatile CountDownLatch gate = new CountDownLatch(0);

    @Override
    public AutoCloseable open(TaskId task, LogOptions options, Sink sink) {
      opened.put(task.value(), Thread.currentThread());
      try {
        gate.await();
      } catch (InterruptedException e) {
        throw new AssertionError(e);
      }
      boolean first = this.options.put(task.value(), options) == null;
      if (task.value().startsWith("away")) {
        sink.interrupted("node is away");
        return () -> {};
      }
      if (task.value().startsWith("mute")) {
        sink.end("no reading");
        return () -> {};
      }
      if (first && task.value().equals("flaky")) {
        byte[] text = "before".getBytes(StandardCharsets.UTF_8);
        sink.line(new LogLine(LogLine.Stream.STDOUT, Life.START, text));
        sink.interrupted("node is away");
        return () -> {};
      }
      byte[] text = ("of " + task).getBytes(StandardCharsets.UTF_8);
      sink.line(new LogLine(LogLine.Stream.STDOUT, Life.START, text));
      sink.end(null);
      return () -> closed.put(task.value(), true);
    }
  }

  private static final class NoSecrets implements SecretBox {
    @Override
    public Sealed seal(String text) {
      throw new UnsupportedOperationException("seal");
    }

    @Override
    public String decrypt(Sealed secret) {
      throw new UnsupportedOperationException("open");
    }

    @Override
    public SealedBytes sealPayload(String object, byte[] payload) {
      throw new UnsupportedOperationException("sealPayload");
    }
  }
}
