package io.skep.automation;

import io.skep.entity.CommandResult;
import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceCommand;
import io.skep.entity.task.TaskCommand;
import io.skep.entity.task.TaskEvent;
import io.skep.model.Cause;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.simulation.InMemoryCommands;
import io.skep.state.LiveView;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

/** Drives a loop by hand. Services have their names as ids. */
final class LoopBench<Q, A> {
  final LiveView live = new LiveView();
  final InMemoryCommands commands = new InMemoryCommands(live);
  final List<Q> asked = new ArrayList<>();
  final List<Q> cancelled = new ArrayList<>();
  final List<AutomationProblem> reports = new ArrayList<>();
  final List<String> reasons = new ArrayList<>();
  Instant now = Instant.parse("2026-01-01T00:00:00Z");
  ControlLoop<Q, A> loop;

  /** Answers at once; null leaves the question open. */
  Function<Q, A> outside = question -> null;

  private final Supplier<ControlLoop<Q, A>> loops;
  private int tasks;

  LoopBench(Supplier<ControlLoop<Q, A>> loops) {
    this.loops = loops;
    this.loop = loops.get();
  }

  void failOver() {
    loop = loops.get();
  }

  void seconds(long count) {
    for (long i = 0; i < count; i++) {
      now = now.plusSeconds(1);
      take(loop.tick(view(), Duration.ofSeconds(1), now));
    }
  }

  void answer(Q question, A answer) {
    take(loop.onResponse(view(), question, answer));
  }

  void take(List<LoopStep<Q>> steps) {
    for (LoopStep<Q> step : steps) {
      switch (step) {
        case LoopStep.Request<Q>(Q question) -> {
          asked.add(question);
          A answer = outside.apply(question);
          if (answer != null) {
            answer(question, answer);
          }
        }
        case LoopStep.Cancel<Q>(Q question) -> cancelled.add(question);
        case LoopStep.Report<Q>(AutomationProblem trouble) -> reports.add(trouble);
        case LoopStep.ServiceChange<Q> change -> {
          reasons.add(change.reason());
          CommandResult result = send(change.id().value(), change.command());
          take(loop.onExecuted(view(), change, result));
        }
      }
    }
  }

  SwarmView view() {
    return live.current();
  }

  Service service(String name) {
    return view().service(new ServiceId(name)).orElseThrow().value();
  }

  void create(ServiceSpec spec) {
    send(spec.name(), new ServiceCommand.CreateService(spec));
  }

  void update(ServiceSpec spec) {
    send(spec.name(), new ServiceCommand.UpdateService(spec, service(spec.name()).revision()));
  }

  CommandResult send(String name, ServiceCommand command) {
    return commands.service(new ServiceId(name), command, meta()).toCompletableFuture().join();
  }

  /** Adds running tasks to a service. */
  List<TaskId> start(String name, int count) {
    List<TaskId> started = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      TaskId id = new TaskId("task" + ++tasks);
      Service service = service(name);
      tell(
          id,
          new TaskCommand.CreateTask(
              new TaskEvent.TaskCreated(
                  new ServiceId(name),
                  name,
                  Map.of(),
                  tasks,
                  null,
                  service.revision(),
                  service.spec().taskTemplate(),
                  null,
                  TaskState.RUNNING,
                  null,
                  null)));
      tell(id, new TaskCommand.AssignTask(new NodeId("n"), status(TaskState.ASSIGNED), null));
      report(id, TaskState.RUNNING);
      started.add(id);
    }
    return started;
  }

  void report(TaskId id, TaskState state) {
    tell(id, new TaskCommand.ReportTaskStatus(new NodeId("n"), status(state)));
  }

  private TaskStatus status(TaskState state) {
    return new TaskStatus(now, state, null, null, null, null);
  }

  private void tell(TaskId id, TaskCommand command) {
    commands.task(id, command, meta()).toCompletableFuture().join();
  }

  Meta meta() {
    return new Meta(now, Principal.system("test"), Cause.command("request", "a test"));
  }
}
